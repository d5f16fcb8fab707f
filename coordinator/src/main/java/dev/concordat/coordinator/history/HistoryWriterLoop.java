package dev.concordat.coordinator.history;

import dev.concordat.coordinator.loop.Loop;
import java.time.Duration;

/** Writes the history on a dedicated thread for as long as the node runs. */
final class HistoryWriterLoop {

    /** A pause that batches transactions which complete in quick succession. */
    private static final Duration LINGER = Duration.ofMillis(200);

    private HistoryWriterLoop() {}

    static Loop start(HistoryWriter historyWriter, HistoryAvailability availability, HistoryQueue historyQueue) {
        return Loop.start(Thread.ofPlatform().daemon().name("history"), () -> {
            Duration delay = writeNext(historyWriter, availability);
            historyQueue.saveActions();
            Thread.sleep(delay);
        });
    }

    private static Duration writeNext(HistoryWriter historyWriter, HistoryAvailability availability) {
        try {
            boolean more = historyWriter.step();
            availability.recordSuccess();
            return more ? Duration.ZERO : LINGER;
        } catch (RuntimeException failure) {
            return availability.recordFailure(failure);
        }
    }
}
