package dev.concordat.participant.internal.recovery.lifecycle;

import dev.concordat.participant.internal.recovery.BackgroundWork;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.DatabaseRef;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The JDBC databases of this instance, as far as its lifecycle and its lease concern them. */
public interface LocalDatabases {

    /** The databases of an application without a DataSource. */
    LocalDatabases NONE = new LocalDatabases() {};

    /** Whether no database participates yet. */
    default boolean isEmpty() {
        return true;
    }

    /** Identifies the databases to the coordinators; null if the list would be incomplete. */
    default @Nullable List<DatabaseRef> references() {
        return null;
    }

    /** Schedules up to two periodic checks. */
    default void schedule(BackgroundWork work, Duration interval) {}

    /** Sets whether a shutdown is waiting for prepared branches. */
    default void setDraining(boolean draining) {}

    /** Whether a branch of the transaction that this instance has prepared is still prepared. It may query the databases. */
    default boolean hasPrepared(TransactionId transaction) {
        return false;
    }

    /** Returns the scopes of the conversations that hold or have reserved a connection. */
    default Stream<BranchScope> heldScopes() {
        return Stream.empty();
    }

    /** Returns the scopes of the conversations that wait until they may hold a connection. */
    default Stream<BranchScope> waitingScopes() {
        return Stream.empty();
    }

    /** Rolls back the branches that this instance holds open for an aborted transaction, and refuses further ones. */
    default void abortHeld(TransactionId transaction, String reason) {}
}
