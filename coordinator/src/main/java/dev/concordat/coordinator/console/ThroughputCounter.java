package dev.concordat.coordinator.console;

import dev.concordat.coordinator.transaction.Finished;
import dev.concordat.protocol.Decision;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/** Counts completed transactions per second and keeps the last few minutes. Thread-safe; never blocks for long. */
final class ThroughputCounter {

    /** Five minutes, which fit into a small chart. */
    static final int SECONDS_KEPT = 300;

    /** Only this many of a second's latest durations are sampled. */
    private static final int SAMPLES = 1_024;

    private static final int PERCENT = 100;
    private static final int P99 = 99;

    private final Deque<SecondStats> history = new ArrayDeque<>();
    private final long[] durations = new long[SAMPLES];
    private int commits;
    private int aborts;

    synchronized void record(Finished finished) {
        durations[(commits + aborts) % SAMPLES] =
                finished.completedAt().millis() - finished.decidedAt().millis();
        if (finished.decision() == Decision.COMMIT) {
            commits++;
        } else {
            aborts++;
        }
    }

    /** Ends the current second and returns its statistics. */
    synchronized SecondStats roll(Instant now, int open) {
        int sampleCount = Math.min(commits + aborts, SAMPLES);
        long[] sorted = Arrays.copyOf(durations, sampleCount);
        Arrays.sort(sorted);
        SecondStats secondStats = sampleCount == 0
                ? new SecondStats(now, 0, 0, open, null, null)
                : new SecondStats(
                        now,
                        commits,
                        aborts,
                        open,
                        sorted[(sampleCount - 1) / 2],
                        sorted[(sampleCount - 1) * P99 / PERCENT]);
        commits = 0;
        aborts = 0;
        history.addLast(secondStats);
        if (history.size() > SECONDS_KEPT) {
            history.removeFirst();
        }
        return secondStats;
    }

    /** Returns the last completed second. */
    synchronized SecondStats last() {
        return history.isEmpty() ? new SecondStats(Instant.EPOCH, 0, 0, 0, null, null) : history.getLast();
    }

    /** Returns the retained seconds, oldest first. */
    synchronized List<SecondStats> history() {
        return List.copyOf(history);
    }
}
