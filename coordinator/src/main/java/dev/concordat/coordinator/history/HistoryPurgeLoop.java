package dev.concordat.coordinator.history;

import dev.concordat.coordinator.loop.Loop;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/** Purges the history on a dedicated thread while this node writes it. */
final class HistoryPurgeLoop {

    private static final Logger log = LoggerFactory.getLogger(HistoryPurgeLoop.class);

    /** Leaves the database time for the writer. */
    private static final Duration STEP_PAUSE = Duration.ofMillis(20);

    private static final Duration IDLE_PAUSE = Duration.ofSeconds(1);

    private HistoryPurgeLoop() {}

    static Loop start(HistoryPurge purge, BooleanSupplier isWriting) {
        return Loop.start(
                Thread.ofPlatform().daemon().name("history-purge"),
                () -> Thread.sleep(step(purge, isWriting) ? STEP_PAUSE : IDLE_PAUSE));
    }

    private static boolean step(HistoryPurge purge, BooleanSupplier isWriting) {
        if (!isWriting.getAsBoolean()) {
            purge.reset();
            return false;
        }
        try {
            return purge.step();
        } catch (DataAccessException failure) {
            log.atWarn()
                    .addKeyValue("reason", HistoryAvailability.reasonOf(failure))
                    .log("Could not purge the history; the purge will be retried");
            return false;
        }
    }
}
