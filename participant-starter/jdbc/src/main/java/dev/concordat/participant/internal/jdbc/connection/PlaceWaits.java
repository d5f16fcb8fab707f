package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.conversation.HeldAdmission.Place;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The two points at which a conversation waits for its place in a database. It keeps no connection at either. */
final class PlaceWaits {

    private PlaceWaits() {}

    /**
     * Waits before Spring borrows the connection of a local transaction that may write. That connection must count from
     * now on, because the transaction may call another service before its first statement.
     */
    static Place beforeBorrowing(BranchEnlistment enlistment, String source) {
        BranchScope scope = BranchScope.current().orElse(null);
        if (scope == null || scope.isReadOnly() || !isBeginningWrites(scope) || !scope.isConversation()) {
            return Place.NONE;
        }
        Optional<HeldTransactions> held = enlistment.heldTransactionsOf(source);
        try {
            return held.isEmpty() ? Place.NONE : held.get().awaitPlace(scope, false);
        } catch (BranchRefusedException refused) {
            scope.branches().local().recordRefusedEnlistment();
            throw refused;
        }
    }

    private static boolean isBeginningWrites(BranchScope scope) {
        return !TransactionSynchronizationManager.isActualTransactionActive()
                && LocalTransactions.innermost()
                        .filter(local -> local.beganIn(scope) && !local.isCompleting())
                        .filter(local ->
                                !local.isIndependent() && !local.execution().isReadOnly())
                        .isPresent();
    }

    /** Returns the application's connection to its pool, waits, and continues on another with the same settings. */
    static Place withoutConnection(BranchScope scope, TargetConnection target, Supplier<Place> wait)
            throws SQLException {
        ConnectionSettings settings = ConnectionSettings.of(target.borrowed());
        target.returnToPool();
        Place place = wait.get();
        boolean replaced = false;
        try {
            replaced = settings.applyTo(target.borrowed());
        } finally {
            if (!replaced) {
                place.close();
            }
        }
        if (!replaced) {
            throw rerouted(scope);
        }
        return place;
    }

    static BranchRefusedException rerouted(BranchScope scope) {
        return BranchRefusedException.overloaded(
                scope.transaction(),
                "it had to wait for a connection, and the DataSource has since been routed to another database or"
                        + " schema. Retry later, and choose the route before the local transaction begins",
                null);
    }
}
