package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A transaction of a {@link DeadlockRun}. It acquires rows and transaction locks one after the other, and then commits. */
final class ContendingTransaction {

    final TransactionId id;

    /** Whether another cluster decides it. */
    final boolean foreign;

    final List<RowLock> claims = new ArrayList<>();

    /** The steps that remain. */
    int steps;

    /** When the next step, or the next attempt at the current one, is due. */
    long due;

    /** The row that its statement waits for. */
    @Nullable
    RowLock blocked;

    /** Its latest request for a transaction lock, until that is granted. */
    Command.@Nullable Locking locking;

    boolean failed;

    /** The decision that its initiator received. */
    @Nullable
    Decision result;

    ContendingTransaction(TransactionId id, boolean foreign, int steps, long due) {
        this.id = id;
        this.foreign = foreign;
        this.steps = steps;
        this.due = due;
    }

    /** A branch that holds a row or waits for it. */
    static final class RowLock {

        final ContendingTransaction owner;
        final int database;
        final int row;

        /** Identifies the branch, its statement and its server process. */
        final int number;

        /** Whether it stays an open local transaction until its owner's work has ended. */
        final boolean open;

        final long since;

        /** When the statement stops waiting, after which its transaction continues. */
        final long timeout;

        boolean granted;

        @Nullable
        Decision outcome;

        RowLock(
                ContendingTransaction owner,
                int database,
                int row,
                int number,
                boolean open,
                long since,
                long timeout) {
            this.owner = owner;
            this.database = database;
            this.row = row;
            this.number = number;
            this.open = open;
            this.since = since;
            this.timeout = timeout;
        }

        BranchSpec spec() {
            return new BranchSpec(
                    new BranchId(Integer.toString(number)), new ParticipantName("db" + database), null, Vote.PREPARED);
        }
    }
}
