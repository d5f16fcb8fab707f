package dev.concordat.participant.internal.transaction.incoming;

/** An incoming call was rejected before any application code ran. */
public final class CallRejectedException extends Exception {

    private static final long serialVersionUID = 1L;

    private final transient Problem problem;

    public CallRejectedException(Problem problem) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
    }

    public Problem problem() {
        return problem;
    }

    /** Whether the response carries an empty branch list. A malformed header names no call to report on. */
    public boolean hasBranchList() {
        return problem.status() != Problem.BAD_REQUEST || problem.slug().equals(Problem.FUTURE_ID);
    }
}
