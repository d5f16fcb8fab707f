package dev.concordat.test.internal.coordinator;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The faults that a test has scripted. Thread-safe. */
public final class Faults {

    /** What happens to one commit request. */
    public enum Commit {
        /** The coordinator decides to abort. */
        ABORT,
        /** The coordinator decides, and the initiator does not learn the decision. */
        LOSE_RESPONSE,
        /** The coordinator decides nothing, and the initiator does not learn that. */
        LOSE_REQUEST
    }

    private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();
    private final AtomicInteger snapshotFailures = new AtomicInteger();
    private volatile boolean duplicating;
    private boolean holding;

    /** Scripts the next commit for which no fault is scripted yet. */
    public void add(Commit fault) {
        commits.add(fault);
    }

    @Nullable
    Commit nextCommit() {
        return commits.poll();
    }

    /** Makes one more request for a cut fail. */
    public void failNextSnapshot() {
        snapshotFailures.incrementAndGet();
    }

    boolean takeSnapshotFailure() {
        return snapshotFailures.getAndUpdate(count -> Math.max(0, count - 1)) > 0;
    }

    /** Sends every commit and abort order twice. */
    public void duplicatePhaseTwo() {
        duplicating = true;
    }

    boolean isDuplicating() {
        return duplicating;
    }

    /** Withholds decisions from the participants, or stops doing so. */
    public synchronized void holdPhaseTwo(boolean hold) {
        holding = hold;
        notifyAll();
    }

    /** Whether decisions are withheld from the participants. */
    public synchronized boolean isHolding() {
        return holding;
    }

    synchronized void awaitRelease() throws InterruptedException {
        while (holding) {
            wait();
        }
    }

    /** Removes all faults. */
    public void reset() {
        commits.clear();
        snapshotFailures.set(0);
        duplicating = false;
        holdPhaseTwo(false);
    }
}
