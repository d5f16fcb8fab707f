package dev.concordat.coordinator.history;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/** Tracks whether the history database accepts writes, and logs each change once. Thread-safe. */
final class HistoryAvailability {

    private static final Logger log = LoggerFactory.getLogger(HistoryAvailability.class);

    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(500);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(15);
    private static final int MAX_REASON = 300;

    /**
     * An outage of the database.
     *
     * @param backOff the delay before the next attempt
     */
    record DatabaseOutage(Instant since, String reason, Duration backOff) {}

    private final InstantSource clock;
    private volatile @Nullable DatabaseOutage outage;

    HistoryAvailability(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns the current outage, or null if none is known. */
    @Nullable
    DatabaseOutage outage() {
        return outage;
    }

    /** Records a failure and returns the delay before the next attempt. */
    Duration recordFailure(Throwable failure) {
        DatabaseOutage previous = outage;
        String reason = reasonOf(failure);
        if (previous == null) {
            log.atWarn()
                    .addKeyValue("reason", reason)
                    .log("The history cannot be written: transactions continue and will be recorded later");
            outage = new DatabaseOutage(clock.instant(), reason, INITIAL_BACKOFF);
            return INITIAL_BACKOFF;
        }
        log.atDebug().setCause(failure).log("the history cannot be written");
        Duration doubled = previous.backOff().multipliedBy(2);
        Duration backOff = doubled.compareTo(MAX_BACKOFF) > 0 ? MAX_BACKOFF : doubled;
        outage = new DatabaseOutage(previous.since(), reason, backOff);
        return backOff;
    }

    void recordSuccess() {
        DatabaseOutage previous = outage;
        if (previous != null) {
            log.atInfo()
                    .addKeyValue("since", previous.since())
                    .log("The history is written again, including the transactions that completed in the meantime");
            outage = null;
        }
    }

    /** Returns the database or network error, without the data that was sent. */
    static String reasonOf(Throwable failure) {
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        String message = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        String line = message.lines().findFirst().orElse("").replaceAll("\\p{Cntrl}", " ");
        return line.length() <= MAX_REASON ? line : line.substring(0, MAX_REASON);
    }
}
