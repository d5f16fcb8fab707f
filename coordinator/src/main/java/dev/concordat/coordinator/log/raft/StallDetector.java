package dev.concordat.coordinator.log.raft;

import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides from one check per second whether the log is making progress (L8). It counts checks instead of reading a
 * clock, so a paused process, which ran no checks, finds nothing wrong when it resumes. Not thread-safe.
 */
final class StallDetector {

    /** Checks without progress after which the node should halt. */
    static final int CHECKS_UNTIL_STUCK = 10;

    /** Checks without progress after which the health probes report a problem. */
    static final int CHECKS_UNTIL_SUSPECT = 4;

    /**
     * The current positions of the log.
     *
     * @param loading whether a snapshot is being loaded, during which no index advances
     */
    record Sample(long last, long flushed, long committed, long applied, boolean open, boolean loading) {

        /** Whether the disk lacks entries, or still has truncated ones. A snapshot's entries count as committed. */
        boolean isWaitingForDisk() {
            return last > flushed || flushed > Math.max(last, committed);
        }
    }

    /** The result of the checks so far. */
    sealed interface Progress {

        record Moving() implements Progress {}

        /** No progress for a short time, possibly because of a slow disk. */
        record Suspect(String describe) implements Progress {}

        record Stuck(String describe) implements Progress {}
    }

    private @Nullable Sample previous;
    private int missedSamples;
    private int unflushed;
    private int unapplied;
    private int closed;
    private int failing;
    private long appliedCommands;
    private long failures;

    /** Counts any applied command as progress, because one entry can have thousands and may block the sampling. */
    void recordAppliedCommands(long total) {
        if (total != appliedCommands) {
            appliedCommands = total;
            unapplied = 0;
            missedSamples = 0;
        }
    }

    /**
     * Counts a check in which an append or a snapshot from the leader has failed. No index shows that, because nothing
     * enters the log. The checks need not be consecutive, since the leader backs off.
     */
    void recordFailures(long total) {
        if (total != failures) {
            failures = total;
            failing++;
        }
    }

    /**
     * Evaluates one check.
     *
     * @param sample null if the previous sampling has not returned yet
     */
    Progress evaluate(@Nullable Sample sample) {
        @Nullable Sample before = previous;
        if (sample == null) {
            missedSamples++;
        } else {
            missedSamples = 0;
            closed = sample.open() ? 0 : closed + 1;
            boolean flushStalled = before != null
                    && sample.isWaitingForDisk()
                    && before.isWaitingForDisk()
                    && sample.flushed() == before.flushed();
            boolean applyStalled = before != null
                    && !sample.loading()
                    && sample.committed() > sample.applied()
                    && before.committed() > before.applied()
                    && sample.applied() == before.applied();
            unflushed = flushStalled ? unflushed + 1 : 0;
            unapplied = applyStalled ? unapplied + 1 : 0;
            if (sample.loading() || (before != null && sample.flushed() != before.flushed())) {
                failing = 0;
            }
            previous = sample;
        }
        return progress();
    }

    private Progress progress() {
        int worst = IntStream.of(missedSamples, closed, unflushed, unapplied, failing)
                .max()
                .orElseThrow();
        if (worst < CHECKS_UNTIL_SUSPECT) {
            return new Progress.Moving();
        }
        String reason = describe(worst);
        return worst < CHECKS_UNTIL_STUCK ? new Progress.Suspect(reason) : new Progress.Stuck(reason);
    }

    private String describe(int worst) {
        String duration = " for " + worst + " checks, a second apart";
        @Nullable Sample latest = previous;
        if (worst == unflushed && latest != null && latest.flushed() > latest.last()) {
            return "discarded entries " + (latest.last() + 1) + " to " + latest.flushed()
                    + " have not been removed from the disk" + duration;
        }
        if (worst == unflushed && latest != null) {
            return "entries " + (latest.flushed() + 1) + " to " + latest.last() + " have not reached the disk"
                    + duration;
        }
        if (worst == unapplied && latest != null) {
            return "entries " + (latest.applied() + 1) + " to " + latest.committed() + " are committed and not applied"
                    + duration;
        }
        if (worst == failing) {
            return "the leader's entries or snapshot could not be stored in " + worst + " checks";
        }
        return worst == closed ? "the log has closed itself" : "the log has not answered" + duration;
    }
}
