package dev.concordat.verification.probe;

/** A point at which a process may be killed. */
enum KillPoint {
    /** A unit of the plan begins or ends, or a row is about to be written. */
    STEP(false),
    /** The work of a global transaction is done, and its commit is next. */
    WORK_DONE(false),
    /** The initiator of the outermost transaction knows the outcome. */
    OUTCOME_KNOWN(false),
    /** A participant has received a prepare order and has not started executing it. */
    PREPARE_REQUESTED(true),
    /** A participant has prepared and has not responded. */
    PREPARED(true),
    /** A participant has received the decision and has not executed it. */
    ORDER_RECEIVED(true),
    /** A participant has executed the decision and has not responded. */
    ORDER_EXECUTED(true),
    /** A TCC try has written and has not committed. The first of the moments that only mixed plans have. */
    TCC_TRY(true),
    /** A confirm method has written and has not committed. */
    TCC_CONFIRM(true),
    /** A cancel method has written and has not committed. */
    TCC_CANCEL(true),
    /** A send in a global transaction has returned. */
    MESSAGE_SENT(true),
    /** The relay has read a message and has not published it. */
    MESSAGE_READ(true),
    /** The relay has published a message and has not deleted it. */
    MESSAGE_PUBLISHED(true);

    private final boolean ofBranch;

    KillPoint(boolean ofBranch) {
        this.ofBranch = ofBranch;
    }

    /** Whether this moment concerns one branch, so that the participant to kill is the process that reports it. */
    boolean isOfBranch() {
        return ofBranch;
    }

    /** Whether only {@linkplain PlanOptions#mixed() mixed} plans reach this moment. */
    boolean isMixed() {
        return compareTo(TCC_TRY) >= 0;
    }
}
