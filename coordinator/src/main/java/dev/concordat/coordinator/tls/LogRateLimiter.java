package dev.concordat.coordinator.tls;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Rate-limits log messages, so that a peer that triggers them cannot fill the disk. It allows a repeated message once a
 * minute and any message once a second.
 */
final class LogRateLimiter {

    private static final long REPEAT_INTERVAL = Duration.ofMinutes(1).toNanos();
    private static final long MIN_INTERVAL = Duration.ofSeconds(1).toNanos();

    private final LongSupplier nanoTime;
    private @Nullable String lastMessage;
    private long lastLoggedAt;

    LogRateLimiter(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    synchronized boolean tryAcquire(String message) {
        long now = nanoTime.getAsLong();
        if (lastMessage != null
                && now - lastLoggedAt < (message.equals(lastMessage) ? REPEAT_INTERVAL : MIN_INTERVAL)) {
            return false;
        }
        lastMessage = message;
        lastLoggedAt = now;
        return true;
    }
}
