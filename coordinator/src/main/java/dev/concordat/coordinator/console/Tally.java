package dev.concordat.coordinator.console;

import dev.concordat.coordinator.transaction.Finished;
import dev.concordat.protocol.Decision;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/** Counts completed transactions per second and keeps the last few minutes. Thread-safe; never blocks for long. */
final class Tally {

    /** Five minutes, which fit into a small chart. */
    static final int SECONDS_KEPT = 300;

    /** Only this many of a second's latest durations are sampled. */
    private static final int SAMPLES = 1_024;

    private static final int PERCENT = 100;
    private static final int SLOWEST = 99;

    private final Deque<Second> past = new ArrayDeque<>();
    private final long[] durations = new long[SAMPLES];
    private int commits;
    private int aborts;

    synchronized void count(Finished ended) {
        durations[(commits + aborts) % SAMPLES] =
                ended.completedAt().millis() - ended.decidedAt().millis();
        if (ended.decision() == Decision.COMMIT) {
            commits++;
        } else {
            aborts++;
        }
    }

    /** Ends the current second and returns its statistics. */
    synchronized Second roll(Instant now, int open) {
        int known = Math.min(commits + aborts, SAMPLES);
        long[] sorted = Arrays.copyOf(durations, known);
        Arrays.sort(sorted);
        Second second = known == 0
                ? new Second(now, 0, 0, open, null, null)
                : new Second(
                        now, commits, aborts, open, sorted[(known - 1) / 2], sorted[(known - 1) * SLOWEST / PERCENT]);
        commits = 0;
        aborts = 0;
        past.addLast(second);
        if (past.size() > SECONDS_KEPT) {
            past.removeFirst();
        }
        return second;
    }

    /** Returns the last completed second. */
    synchronized Second last() {
        return past.isEmpty() ? new Second(Instant.EPOCH, 0, 0, 0, null, null) : past.getLast();
    }

    /** Returns the retained seconds, oldest first. */
    synchronized List<Second> past() {
        return List.copyOf(past);
    }
}
