package dev.concordat.coordinator.history;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/** Tracks whether the history database accepts writes, and logs each change once. Thread-safe. */
final class FeedCondition {

    private static final Logger log = LoggerFactory.getLogger(FeedCondition.class);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);
    private static final int MAX_REASON = 300;

    /**
     * An outage of the database.
     *
     * @param pause the delay before the next attempt
     */
    record Away(Instant since, String reason, Duration pause) {}

    private final InstantSource clock;
    private volatile @Nullable Away away;

    FeedCondition(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns the current outage, or null if none is known. */
    @Nullable
    Away away() {
        return away;
    }

    /** Records a failure and returns the delay before the next attempt. */
    Duration failed(Throwable failure) {
        Away before = away;
        String reason = reasonOf(failure);
        if (before == null) {
            log.atWarn()
                    .addKeyValue("reason", reason)
                    .log("The history cannot be written: transactions continue and will be recorded later");
            away = new Away(clock.instant(), reason, FIRST_PAUSE);
            return FIRST_PAUSE;
        }
        log.atDebug().setCause(failure).log("the history cannot be written");
        Duration doubled = before.pause().multipliedBy(2);
        Duration pause = doubled.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : doubled;
        away = new Away(before.since(), reason, pause);
        return pause;
    }

    void succeeded() {
        Away before = away;
        if (before != null) {
            log.atInfo()
                    .addKeyValue("since", before.since())
                    .log("The history is written again, including the transactions that completed in the meantime");
            away = null;
        }
    }

    /** Returns the database or network error, without the data that was sent. */
    private static String reasonOf(Throwable failure) {
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        String said = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        String line = said.lines().findFirst().orElse("").replaceAll("\\p{Cntrl}", " ");
        return line.length() <= MAX_REASON ? line : line.substring(0, MAX_REASON);
    }
}
