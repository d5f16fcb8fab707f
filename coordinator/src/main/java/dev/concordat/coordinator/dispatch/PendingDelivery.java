package dev.concordat.coordinator.dispatch;

import java.util.Comparator;

/** The delivery progress of one branch. Mutable and owned by the plan; the decision itself is read from the state. */
final class PendingDelivery {

    /** Earliest due time first. */
    static final Comparator<PendingDelivery> BY_DUE = (left, right) -> {
        int byTime = Long.compare(left.dueAt, right.dueAt);
        return byTime == 0 ? left.key.compareTo(right.key) : byTime;
    };

    enum Stage {
        WAITING,
        CALLED,
        REPORTED
    }

    final BranchKey key;
    /** Changed only by the plan. */
    TargetQueue queue;

    Stage stage = Stage.WAITING;
    /** Changed only while not in a set ordered by it. */
    long dueAt;
    /** Consecutive failures, for the back-off. */
    int failures;
    /** Whether the log has the reason why this branch has not received its decision. */
    boolean failureReported;

    boolean unreachable;
    /** Whether the participant has reported that it executed the decision. */
    boolean executed;
    /** Whether delivery was requested again while the result was being written to the log. */
    boolean redeliveryRequested;

    PendingDelivery(BranchKey key, TargetQueue queue, int attempts, long dueAt) {
        this.key = key;
        this.queue = queue;
        this.failures = attempts;
        this.failureReported = attempts > 0;
        this.dueAt = dueAt;
    }
}
