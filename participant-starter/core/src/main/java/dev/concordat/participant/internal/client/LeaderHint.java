package dev.concordat.participant.internal.client;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Which leader the coordinators name, and whether to begin with it. One that they can reach and we cannot would cost a wait
 * each time, so the same one is tried again after a minute only. Thread-safe.
 */
final class LeaderHint {

    private static final long AGAIN = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier nanos;
    private String leader = "";
    private long since;

    LeaderHint(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Whether whoever is named should be asked first from now on. */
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
