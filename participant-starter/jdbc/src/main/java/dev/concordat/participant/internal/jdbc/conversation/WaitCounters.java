package dev.concordat.participant.internal.jdbc.conversation;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests that found no free place in one {@link HeldAdmission}. Thread-safe. */
public final class WaitCounters {

    private final LongAdder admitted = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder rejected = new LongAdder();
    private final LongAdder micros = new LongAdder();

    void recordWait(boolean succeeded, long nanos) {
        (succeeded ? admitted : failed).increment();
        micros.add(TimeUnit.NANOSECONDS.toMicros(nanos));
    }

    void recordRejected() {
        rejected.increment();
    }

    public long admitted() {
        return admitted.sum();
    }

    /** Returns the number of waits that ended without a place. */
    public long failed() {
        return failed.sum();
    }

    /** Returns the number of requests that found the queue full. */
    public long rejected() {
        return rejected.sum();
    }

    public double secondsWaited() {
        return micros.sum() / 1e6;
    }
}
