package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.Databases.Location;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.HolderList;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.protocol.ParticipantName;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the work that this service has already held or prepared for a transaction, and refuses new work that could not
 * see it. Thread-safe.
 */
final class UndecidedWork {

    private final Supplier<BranchSettings> settings;
    private final Supplier<Databases> databases;

    UndecidedWork(Supplier<BranchSettings> settings, Supplier<Databases> databases) {
        this.settings = settings;
        this.databases = databases;
    }

    /** Whether this instance holds a local transaction of the scope open. */
    boolean isHeld(BranchScope scope) {
        return scope.isConversation()
                && databases.get().all().stream()
                        .anyMatch(database -> database.resource().held().holds(scope.transaction()));
    }

    /** Whether this service is known to have held or prepared work of the scope's transaction. */
    boolean exists(BranchScope scope) {
        return isHeld(scope)
                || hasCalledBackElsewhere(scope)
                || databases.get().all().stream().anyMatch(database -> hasPreparedWrite(scope, database));
    }

    /** Whether this instance has held or prepared work of any transaction. */
    boolean existsForAny() {
        return databases.get().all().stream()
                .map(ParticipatingDatabase::resource)
                .anyMatch(resource ->
                        resource.held().holdsAny() || resource.branches().hasUnfinished());
    }

    private static boolean hasPreparedWrite(BranchScope scope, ParticipatingDatabase database) {
        return database.resource().branches().hasPreparedWrite(scope.transaction());
    }

    /** Whether a call of this scope has reached another instance of this service, which now holds work. Sends nothing. */
    boolean hasCalledBackElsewhere(BranchScope scope) {
        String self = scope.branches().participant().value();
        return scope.branches().calls().wasAnyOpened()
                && scope.branches().heldBranches().stream()
                        .filter(branch -> branch.participant().equals(self))
                        .anyMatch(branch -> databases.get().all().stream()
                                .noneMatch(database ->
                                        database.resource().held().instance().equals(branch.instance())));
    }

    /** Refuses a statement that would miss the writes of a call back, because another instance holds them. */
    BranchRefusedException heldElsewhere(BranchScope scope) {
        return heldTwice(
                scope,
                "a call back has begun the transaction on another instance of "
                        + settings.get().owner().participant()
                        + ", so this one cannot see its writes. Write or lock a row before the call, so that calls"
                        + " back reach this instance");
    }

    private static BranchRefusedException heldTwice(BranchScope scope, String detail) {
        scope.branches().setGlobalRollbackOnly(new AbortCause(AbortCode.HELD_TWICE, detail));
        return Guards.refuse(scope.transaction(), detail);
    }

    /** Concurrent first calls or a repeated one can make two instances hold the transaction. A later call would see the writes of only one. */
    void refuseIfHeldTwice(BranchScope scope, Location.Found location) {
        if (scope.rules().joinsEveryStatement()
                && scope.enlistments().isEmpty()
                && isHeld(scope)
                && !isListedAsOnlyHolder(scope, location.database())
                && location.isHeldElsewhere(scope.transaction())) {
            throw heldTwice(scope, explainTwoHolders(scope.holders().list(true)));
        }
    }

    /** A caller without calls in flight knows every holder, except one whose response a proxy has discarded. */
    private String explainTwoHolders(@Nullable HolderList callers) {
        ParticipantName self = settings.get().owner().participant();
        String problem =
                " began the transaction on two instances of " + self + ", so later work cannot see all its writes. ";
        return callers != null && callers.serial() && callers.instancesOf(self).size() < 2
                ? "a call that a proxy or load balancer repeated" + problem + "Turn off its retries of calls that write"
                : "concurrent calls" + problem + "Let one call to that service return before the concurrent ones"
                        + " start. A call that a proxy or load balancer repeats has the same effect";
    }

    private boolean isListedAsOnlyHolder(BranchScope scope, ParticipatingDatabase database) {
        HolderList list = scope.holders().list(false);
        return list != null
                && list.excludesOthers(
                        settings.get().owner().participant(),
                        database.resource().held().instance());
    }
}
