package dev.concordat.coordinator.log.raft;

import org.jspecify.annotations.Nullable;

/**
 * Decides from one check per second whether the log is making progress (L8). It counts checks instead of reading a
 * clock, so a paused process, which ran no checks, finds nothing wrong when it resumes. Not thread-safe.
 */
final class WatchPolicy {

    /** Checks without progress after which the node should halt. */
    static final int PATIENCE = 10;

    /** Checks without progress after which the health probes report a problem. */
    static final int SUSPICIOUS = 4;

    /**
     * The current positions of the log.
     *
     * @param loading whether a snapshot is being loaded, during which no index advances
     */
    record Sample(long last, long flushed, long committed, long applied, boolean open, boolean loading) {}

    /** The result of the checks so far. */
    sealed interface Progress {

        record Moving() implements Progress {}

        /** No progress for a short time, possibly because of a slow disk. */
        record Suspect(String what) implements Progress {}

        record Stuck(String what) implements Progress {}
    }

    private @Nullable Sample previous;
    private int unanswered;
    private int unflushed;
    private int unapplied;
    private int closed;
    private long appliedCommands;

    /** Counts any applied command as progress, because one entry can have thousands and may block the sampling. */
    void recordAppliedCommands(long total) {
        if (total != appliedCommands) {
            appliedCommands = total;
            unapplied = 0;
            unanswered = 0;
        }
    }

    /**
     * Evaluates one check.
     *
     * @param sample null if the previous sampling has not returned yet
     */
    Progress look(@Nullable Sample sample) {
        @Nullable Sample before = previous;
        if (sample == null) {
            unanswered++;
        } else {
            unanswered = 0;
            closed = sample.open() ? 0 : closed + 1;
            boolean flushWaits = before != null
                    && sample.last() > sample.flushed()
                    && before.last() > before.flushed()
                    && sample.flushed() == before.flushed();
            boolean applyWaits = before != null
                    && !sample.loading()
                    && sample.committed() > sample.applied()
                    && before.committed() > before.applied()
                    && sample.applied() == before.applied();
            unflushed = flushWaits ? unflushed + 1 : 0;
            unapplied = applyWaits ? unapplied + 1 : 0;
            previous = sample;
        }
        return progress();
    }

    private Progress progress() {
        int worst = Math.max(Math.max(unanswered, closed), Math.max(unflushed, unapplied));
        if (worst < SUSPICIOUS) {
            return new Progress.Moving();
        }
        String what = what(worst);
        return worst < PATIENCE ? new Progress.Suspect(what) : new Progress.Stuck(what);
    }

    private String what(int worst) {
        String looks = " for " + worst + " checks, a second apart";
        @Nullable Sample now = previous;
        if (worst == unflushed && now != null) {
            return "entries " + (now.flushed() + 1) + " to " + now.last() + " have not reached the disk" + looks;
        }
        if (worst == unapplied && now != null) {
            return "entries " + (now.applied() + 1) + " to " + now.committed() + " are committed and not applied"
                    + looks;
        }
        return worst == closed ? "the log has closed itself" : "the log has not answered" + looks;
    }
}
