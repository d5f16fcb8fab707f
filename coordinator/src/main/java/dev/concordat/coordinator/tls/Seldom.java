package dev.concordat.coordinator.tls;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Rate-limits log messages, so that a peer that triggers them cannot fill the disk. It allows a repeated message once a
 * minute and any message once a second.
 */
final class Seldom {

    private static final long SAME = Duration.ofMinutes(1).toNanos();
    private static final long ANY = Duration.ofSeconds(1).toNanos();

    private final LongSupplier nanoTime;
    private @Nullable String last;
    private long at;

    Seldom(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    synchronized boolean allows(String news) {
        long now = nanoTime.getAsLong();
        if (last != null && now - at < (news.equals(last) ? SAME : ANY)) {
            return false;
        }
        last = news;
        at = now;
        return true;
    }
}
