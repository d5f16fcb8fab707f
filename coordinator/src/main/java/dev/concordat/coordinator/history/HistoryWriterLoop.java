package dev.concordat.coordinator.history;

import dev.concordat.coordinator.loop.Loop;
import java.time.Duration;

/** Writes the history on a dedicated thread for as long as the node runs. */
final class HistoryWriterLoop implements AutoCloseable {

    /** A pause that batches transactions which complete in quick succession. */
    private static final Duration LINGER = Duration.ofMillis(200);

    private final HistoryWriter historyWriter;
    private final HistoryAvailability availability;
    private final HistoryQueue historyQueue;
    private final Loop loop;

    HistoryWriterLoop(HistoryWriter historyWriter, HistoryAvailability availability, HistoryQueue historyQueue) {
        this.historyWriter = historyWriter;
        this.availability = availability;
        this.historyQueue = historyQueue;
        this.loop = Loop.start(Thread.ofPlatform().daemon().name("history"), this::runOnce);
    }

    private void runOnce() throws InterruptedException {
        Duration delay = writeNext();
        historyQueue.saveActions();
        Thread.sleep(delay);
    }

    private Duration writeNext() {
        try {
            boolean more = historyWriter.step();
            availability.recordSuccess();
            return more ? Duration.ZERO : LINGER;
        } catch (RuntimeException failure) {
            return availability.recordFailure(failure);
        }
    }

    @Override
    public void close() {
        loop.close();
    }
}
