package dev.concordat.coordinator.log.raft;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides from periodic samples which followers a leader reconnects, and whether it steps down. Only a complete stall
 * counts, so slow progress and an idle log trigger nothing. It counts samples instead of reading a clock, so a pause of
 * this process triggers nothing either. Not thread-safe.
 */
final class LeaderPolicy {

    /** Samples without progress after which a follower is reconnected, and a leader that does not commit is not ready. */
    static final int STALL_SAMPLES = 5;

    /** Samples without a commit after which the leader steps down; leaves time for a reconnection to take effect. */
    static final int STEP_DOWN_SAMPLES = 15;

    /** Samples without a response from a follower that receives a snapshot: it verifies and flushes the file first. */
    static final int SNAPSHOT_STALL_SAMPLES = 30;

    /**
     * The leader's view of one follower.
     *
     * @param acknowledged the last entry that the follower is known to hold
     * @param responsive whether it has responded to any request recently
     */
    record Follower(String node, long acknowledged, boolean responsive, boolean receivingSnapshot) {}

    /** The leader's log and followers at one moment. */
    record Sample(long term, long last, long committed, List<Follower> followers) {}

    /** The actions to take after a sample. */
    record Actions(List<Follower> reconnect, boolean commitStalled, boolean stepDown) {}

    /**
     * The samples since a follower last acknowledged a new entry, or was reconnected. The two kinds are counted
     * separately, so that a follower that comes back gets the full time for its first acknowledgement.
     *
     * @param unresponsive consecutive samples without a response
     * @param lagging samples in which it responded and lacked entries
     */
    private record Stall(long acknowledged, int unresponsive, int lagging) {

        static Stall none(Follower follower) {
            return new Stall(follower.acknowledged(), 0, 0);
        }

        Stall next(Follower follower, long last) {
            if (follower.acknowledged() != acknowledged) {
                return none(follower);
            }
            if (!follower.responsive()) {
                return new Stall(acknowledged, unresponsive + 1, lagging);
            }
            return acknowledged < last && !follower.receivingSnapshot()
                    ? new Stall(acknowledged, 0, lagging + 1)
                    : none(follower);
        }

        boolean isTooLong(Follower follower) {
            return lagging >= STALL_SAMPLES
                    || unresponsive >= (follower.receivingSnapshot() ? SNAPSHOT_STALL_SAMPLES : STALL_SAMPLES);
        }
    }

    private @Nullable Sample previous;
    private int samplesWithoutCommit;
    private Map<String, Stall> followers = Map.of();

    Actions decide(Sample sample) {
        @Nullable Sample before = previous;
        previous = sample;
        if (before == null || before.term() != sample.term()) {
            samplesWithoutCommit = 0;
            followers = Map.of();
        } else {
            // Without followers only the disk can hold up a commit, which is the watchdog's concern.
            boolean commitPending = !sample.followers().isEmpty()
                    && sample.last() > sample.committed()
                    && sample.committed() == before.committed();
            samplesWithoutCommit = commitPending ? samplesWithoutCommit + 1 : 0;
        }
        return new Actions(
                stalledFollowers(sample),
                samplesWithoutCommit >= STALL_SAMPLES,
                samplesWithoutCommit >= STEP_DOWN_SAMPLES);
    }

    private List<Follower> stalledFollowers(Sample sample) {
        List<Follower> stalled = new ArrayList<>();
        Map<String, Stall> next = new HashMap<>();
        for (Follower follower : sample.followers()) {
            @Nullable Stall before = followers.get(follower.node());
            Stall stall = before == null ? Stall.none(follower) : before.next(follower, sample.last());
            if (stall.isTooLong(follower)) {
                stalled.add(follower);
                stall = Stall.none(follower);
            }
            next.put(follower.node(), stall);
        }
        followers = next;
        return stalled;
    }
}
