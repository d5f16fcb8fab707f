package dev.concordat.verification.probe;

/** A point at which a process may be killed. */
enum Moment {
    /** A unit of the plan begins or ends, or a row is about to be written. */
    STEP(false),
    /** The work of a global transaction is done, and its commit is next. */
    WORK_DONE(false),
    /** The initiator of the outermost transaction knows the outcome. */
    OUTCOME_KNOWN(false),
    /** A participant has received a prepare order and has not started executing it. */
    ASKED_TO_PREPARE(true),
    /** A participant has prepared and has not responded. */
    PREPARED(true),
    /** A participant has received the decision and has not executed it. */
    TOLD(true),
    /** A participant has executed the decision and has not responded. */
    OBEYED(true);

    private final boolean callback;

    Moment(boolean callback) {
        this.callback = callback;
    }

    /** Whether this moment occurs while a participant handles a coordinator's order. */
    boolean isCallback() {
        return callback;
    }
}
