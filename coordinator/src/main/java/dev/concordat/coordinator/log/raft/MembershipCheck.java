package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.Halt;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.StandbyRole;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines whether this node is still a member of its cluster. Ratis closes a removed node in the same way as a
 * failed one, without a reason. This class therefore queries the leader, and only a node that really was removed stays
 * up to report that.
 */
final class MembershipCheck {

    private static final Logger LOGGER = LoggerFactory.getLogger(MembershipCheck.class);
    private static final Duration BOUND = Duration.ofSeconds(10);
    private static final Duration ANSWER = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final NodeIdentity identity;
    private final Wire wire;
    private final Halt halt;
    private final AtomicBoolean judging = new AtomicBoolean();

    private volatile RaftServer.@Nullable Division division;
    private volatile boolean wasMember;
    private volatile boolean removed;
    private volatile boolean stopping;

    MembershipCheck(NodeIdentity identity, Wire wire, Halt halt) {
        this.identity = identity;
        this.wire = wire;
        this.halt = halt;
    }

    /** Called once the node has started. */
    void started(RaftServer.Division started) throws IOException {
        division = started;
        wasMember = identity.wasMember();
        if (isIn(started)) {
            noteMember(started);
        } else if (wasMember) {
            // The entry that removed this node may never have been committed.
            Thread.ofVirtual().name("membershipCheck").start(this::askUntilTold);
        }
    }

    boolean isRemoved() {
        return removed;
    }

    /** Whether this class alone is responsible for handling a log that has closed itself. */
    boolean decides() {
        return removed || judging.get();
    }

    /** Whether this node has never learned from a leader that it is a member. */
    boolean isJoining() {
        return !wasMember;
    }

    /** Marks the start of shutdown, after which nothing is queried or halted. */
    void stopping() {
        stopping = true;
    }

    /** Called after a membership change was applied. */
    void membersChanged() throws IOException {
        RaftServer.@Nullable Division known = division;
        if (known == null) {
            return;
        }
        if (isIn(known)) {
            noteMember(known);
        } else if (wasMember) {
            noteRemoval(known);
        }
    }

    private void noteMember(RaftServer.Division known) throws IOException {
        if (known.getRaftConf().getCurrentPeers().isEmpty()) {
            // This is the initial configuration, before any leader has sent the group.
            return;
        }
        identity.member();
        wasMember = true;
        // Use another thread: the holder of the required lock may be waiting for this one.
        Thread.ofVirtual().name("standby").start(() -> StandbyRole.assume(known));
    }

    private void noteRemoval(RaftServer.Division known) {
        if (!removed) {
            removed = true;
            LOGGER.atWarn()
                    .addKeyValue("node", known.getId())
                    .log("This node is no longer a member of its cluster and can be shut down");
        }
    }

    /** Called when Ratis has closed the log without being requested to. */
    void closedByItself() {
        if (judging.compareAndSet(false, true)) {
            Thread.ofVirtual().name("membershipCheck").start(this::judge);
        }
    }

    private void judge() {
        RaftServer.@Nullable Division known = division;
        try {
            if (known != null && leaderSaysRemoved(known, BOUND)) {
                noteRemoval(known);
                return;
            }
        } catch (RuntimeException | Error unjudged) {
            halt.halt("The Raft log closed itself, and no member could be queried for the reason", unjudged);
            return;
        }
        halt.halt("the log closed itself", null);
    }

    private void askUntilTold() {
        RaftServer.@Nullable Division known = division;
        while (known != null && !stopping && !isIn(known)) {
            try {
                if (leaderSaysRemoved(known, BOUND)) {
                    noteRemoval(known);
                    return;
                }
            } catch (RuntimeException | Error unanswered) {
                LOGGER.atError()
                        .setCause(unanswered)
                        .log("The membership check of this node failed and will be retried");
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private boolean leaderSaysRemoved(RaftServer.Division known, Duration bound) {
        List<RaftPeer> others = new ArrayList<>(known.getRaftConf().getAllPeers());
        others.removeIf(peer -> peer.getId().equals(known.getId()));
        Deadline end = Deadline.in(others.isEmpty() ? Duration.ZERO : bound);
        try (Administration admin = new Administration(known.getGroup().getGroupId(), wire, ANSWER)) {
            while (!end.isOver() && !stopping) {
                for (RaftPeer peer : others) {
                    @Nullable MembershipView group = ask(admin, peer);
                    if (group != null && group.settled()) {
                        return group.member(known.getId().toString()) == null;
                    }
                }
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private static @Nullable MembershipView ask(Administration admin, RaftPeer peer) {
        try {
            Optional<MembershipView> group = admin.ask(peer);
            return group.orElse(null);
        } catch (IOException silent) {
            return null;
        }
    }

    /** Whether the node is a member. During a membership change, the new configuration counts. */
    private static boolean isIn(RaftServer.Division known) {
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> known.getRaftConf().getCurrentPeers(role).stream())
                .anyMatch(peer -> peer.getId().equals(known.getId()));
    }
}
