package dev.concordat.sample.driver;

import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;

/** Counts the replies to transfers. Thread-safe; the counts may change while they are read. */
public final class ReplyCount {

    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<String> unsettled = new ConcurrentLinkedQueue<>();
    private final LongAdder done = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder aborted = new LongAdder();
    private final LongAdder retries = new LongAdder();

    void count(TransferReply reply) {
        switch (reply) {
            case TransferReply.Acknowledged response -> {
                acknowledged.add(response.transaction());
                done.increment();
            }
            case TransferReply.Refused response -> refused.increment();
            case TransferReply.Aborted response -> aborted.increment();
            case TransferReply.Unsettled response -> unsettled.add(response.detail());
        }
    }

    void recordRetry() {
        retries.increment();
    }

    /** Returns the number of finished transfers. */
    public long settled() {
        return done() + refused() + unsettled.size();
    }

    /** Returns the number of acknowledged transfers. */
    public long done() {
        return done.sum();
    }

    /** Returns the number of transfers rejected for insufficient funds. */
    public long refused() {
        return refused.sum();
    }

    /** Returns the number of transfers that were aborted and resent as new ones. */
    public long aborted() {
        return aborted.sum();
    }

    /** Returns the number of retries with the same key. */
    public long retries() {
        return retries.sum();
    }

    /** Returns the global transaction ids of the acknowledged transfers. */
    public Set<String> acknowledged() {
        return new TreeSet<>(acknowledged);
    }

    /** Returns the last errors of clients that gave up, which should be none. */
    public Set<String> unsettled() {
        return new TreeSet<>(unsettled);
    }
}
