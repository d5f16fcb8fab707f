package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.internal.EnumNames;

/** The audit rule behind a finding. The names are stable, because programs read them. */
public enum Rule {
    /** One branch is committed and another one of the same transaction is aborted (S1). */
    HALF_COMMITTED,
    /** A branch is committed, and the coordinator decided to abort. */
    COMMITTED_AGAINST_ABORT,
    /** A branch is committed, and the coordinator has not decided. */
    COMMITTED_UNDECIDED,
    /** A branch is committed, and no coordinator knows the transaction. */
    COMMITTED_UNKNOWN,
    /** A branch is committed that is not in the decision. */
    COMMITTED_OUTSIDE_DECISION,
    /** A branch is aborted, and the coordinator decided to commit it. */
    ABORTED_AGAINST_COMMIT,
    /** A branch has acknowledged its commit, and there is no row that proves it (S6). */
    ACKNOWLEDGED_WITHOUT_ROW,
    /** A branch voted prepared and the decision is to commit it, but it is neither prepared nor committed. */
    PREPARED_BRANCH_LOST,
    /** A branch is prepared, but its fence row shows that it has ended. */
    PREPARED_AND_ENDED,
    /** A branch is prepared, and has acknowledged the decision. */
    PREPARED_AFTER_ACKNOWLEDGEMENT,
    /** A participant cannot prove a branch's outcome, which XA calls a heuristic outcome (S6, S7). */
    HAZARD,
    /** A contradiction in a branch that an operator has resolved. */
    RESOLVED_CONTRADICTION,

    /** Prepared, and not decided. */
    IN_DOUBT_UNDECIDED,
    /** Decided, and not delivered. */
    IN_DOUBT_UNDELIVERED,
    /** Prepared, and not in the decision to commit. */
    IN_DOUBT_LEFT_OUT,
    /** Prepared, and no coordinator knows the transaction. */
    IN_DOUBT_UNKNOWN,
    /** Prepared, and the coordinators have forgotten the transaction. */
    IN_DOUBT_FORGOTTEN,
    /** Prepared, and its decision may have been lost in a restore or with an earlier log. */
    IN_DOUBT_LOST,
    /** Prepared by another cluster. */
    FOREIGN_CLUSTER,

    /** Acknowledged commits can be lost. */
    FSYNC_OFF,
    /** A crash can damage pages. */
    FULL_PAGE_WRITES_OFF,
    /** Tombstones can be lost. */
    SYNCHRONOUS_COMMIT_OFF,
    /** A failover can lose branches. */
    ASYNCHRONOUS_REPLICATION,
    /** The server allows no prepared transactions. */
    NO_SLOTS,
    /** Few slots for prepared transactions are left. */
    SLOTS_SHORT,
    /** An old prepared transaction holds back vacuuming. */
    XID_HORIZON,
    /** The fence table cannot be found. */
    NO_FENCE,
    /** A prepared transaction's name has Concordat's prefix but not its format. */
    UNREADABLE_NAME,

    /** Rows of another cluster were skipped. */
    FOREIGN_ROWS,
    /** There was more data than one audit reads. */
    CUT_SHORT,
    /** None of the given databases belongs to one of the participants. */
    DATABASE_NOT_GIVEN;

    /** Returns the name used in reports. */
    public String wireName() {
        return EnumNames.wireForm(this);
    }
}
