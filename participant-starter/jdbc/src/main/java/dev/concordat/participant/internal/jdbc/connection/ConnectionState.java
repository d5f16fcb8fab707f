package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.branch.EarlyPrepareBranch;
import dev.concordat.participant.internal.jdbc.branch.LocalBranch;
import dev.concordat.participant.internal.jdbc.conversation.HeldWork;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import org.jspecify.annotations.Nullable;

/** What an application's connection is doing. Every other state is entered from {@link Unenlisted}. */
sealed interface ConnectionState {

    /** Returns the state that follows if this one ends without the application's commit or rollback. */
    Unenlisted unenlisted();

    default @Nullable LocalBranch branch() {
        return null;
    }

    /**
     * The next operation decides.
     *
     * @param declared whether the application, and not its pool, has switched auto-commit off
     * @param queriedIn the scope that queries have joined while auto-commit was off
     */
    record Unenlisted(boolean declared, @Nullable BranchScope queriedIn) implements ConnectionState {

        /** The state of a new connection, and after each commit or rollback. */
        static final Unenlisted INITIAL = new Unenlisted(false, null);

        @Override
        public Unenlisted unenlisted() {
            return this;
        }
    }

    /** Its local transaction commits regardless of the global one. */
    record Independent(Unenlisted unenlisted) implements ConnectionState {}

    /** Its local transaction is a branch of its own. */
    record Early(EarlyPrepareBranch branch, Unenlisted unenlisted) implements ConnectionState {}

    /** Its local transaction, or one statement, runs on the connection of a held transaction. */
    record Held(HeldWork branch, Unenlisted unenlisted) implements ConnectionState {}
}
