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
    static final int STALLED = 5;

    /** Samples without a commit after which the leader steps down; leaves time for a reconnection to take effect. */
    static final int STEP_DOWN = 15;

    /** Samples without a response from a follower that receives a snapshot: it verifies and flushes the file first. */
    static final int STALLED_IN_SNAPSHOT = 30;

    /**
     * The leader's view of one follower.
     *
     * @param acknowledged the last entry that the follower is known to hold
     * @param responds whether it has responded to any request recently
     */
    record Follower(String node, long acknowledged, boolean responds, boolean receivesSnapshot) {}

    /** The leader's log and followers at one moment. */
    record Sample(long term, long last, long committed, List<Follower> followers) {}

    /** The actions to take after a sample. */
    record Decision(List<Follower> reconnect, boolean commitIsStalled, boolean stepDown) {}

    /**
     * The samples since a follower last acknowledged a new entry, or was reconnected. The two kinds are counted
     * separately, so that a follower that comes back gets the full time for its first acknowledgement.
     *
     * @param silent consecutive samples without a response
     * @param lagging samples in which it responded and lacked entries
     */
    private record Stall(long acknowledged, int silent, int lagging) {

        static Stall none(Follower follower) {
            return new Stall(follower.acknowledged(), 0, 0);
        }

        Stall next(Follower follower, long last) {
            if (follower.acknowledged() != acknowledged) {
                return none(follower);
            }
            if (!follower.responds()) {
                return new Stall(acknowledged, silent + 1, lagging);
            }
            return acknowledged < last && !follower.receivesSnapshot()
                    ? new Stall(acknowledged, 0, lagging + 1)
                    : none(follower);
        }

        boolean isTooLong(Follower follower) {
            return lagging >= STALLED || silent >= (follower.receivesSnapshot() ? STALLED_IN_SNAPSHOT : STALLED);
        }
    }

    private @Nullable Sample previous;
    private int uncommitted;
    private Map<String, Stall> followers = Map.of();

    Decision decide(Sample sample) {
        @Nullable Sample before = previous;
        previous = sample;
        if (before == null || before.term() != sample.term()) {
            uncommitted = 0;
            followers = Map.of();
        } else {
            // Without followers only the disk can hold up a commit, which is the watchdog's concern.
            boolean waits = !sample.followers().isEmpty()
                    && sample.last() > sample.committed()
                    && sample.committed() == before.committed();
            uncommitted = waits ? uncommitted + 1 : 0;
        }
        return new Decision(stalledFollowers(sample), uncommitted >= STALLED, uncommitted >= STEP_DOWN);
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
