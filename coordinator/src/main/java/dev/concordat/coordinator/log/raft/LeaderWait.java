package dev.concordat.coordinator.log.raft;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a reply that depends on the current leader, and gives up when the leader changes. A paused or partitioned
 * leader does not close its connections. It just stays silent while the others elect a new leader.
 */
final class LeaderWait {

    private static final Duration LOOK = Duration.ofMillis(25);

    private final Supplier<@Nullable RaftPeerId> leader;

    /**
     * Creates an instance that follows this node's view of the leader.
     *
     * @param leader supplies the node that this node currently considers the leader
     */
    LeaderWait(Supplier<@Nullable RaftPeerId> leader) {
        this.leader = leader;
    }

    /**
     * Waits at most {@code timeout} for the reply.
     *
     * @throws TimeoutException if the timeout expires or the leader changes first
     */
    <T> T await(Future<T> answer, @Nullable RaftPeerId asked, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        Deadline end = Deadline.in(timeout);
        while (true) {
            try {
                return answer.get(end.atMost(LOOK).toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException notYet) {
                @Nullable RaftPeerId now = leader.get();
                if (end.isOver() || (asked != null && now != null && !now.equals(asked))) {
                    throw notYet;
                }
            }
        }
    }
}
