package dev.concordat.participant.internal.client;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides whether requests should switch to the leader that the coordinators report. A leader that they can reach but
 * this service cannot would delay every request, so the same leader is retried only after a minute. Thread-safe.
 */
final class LeaderHint {

    private static final long AGAIN = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier nanos;
    private String leader = "";
    private long since;

    LeaderHint(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Returns whether the reported leader should be tried first from now on. */
    synchronized boolean isNews(String named) {
        long now = nanos.getAsLong();
        if (named.isEmpty() || (named.equals(leader) && now - since < AGAIN)) {
            return false;
        }
        leader = named;
        since = now;
        return true;
    }
}
