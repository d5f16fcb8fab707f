package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.Halt;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    private final NodeIdentity identity;
    private final RaftTransport transport;
    private final Halt halt;
    private final AtomicBoolean checkingClose = new AtomicBoolean();

    private volatile RaftServer.@Nullable Division division;
    private volatile boolean wasMember;
    private volatile boolean removed;
    private volatile boolean stopping;

    MembershipCheck(NodeIdentity identity, RaftTransport transport, Halt halt) {
        this.identity = identity;
        this.transport = transport;
        this.halt = halt;
    }

    /** Called once the node has started. */
    void onStarted(RaftServer.Division startedDivision) throws IOException {
        division = startedDivision;
        wasMember = identity.wasMember();
        if (isMember(startedDivision)) {
            markMember(startedDivision);
        } else if (wasMember) {
            // The entry that removed this node may never have been committed.
            Thread.ofVirtual().name("membershipCheck").start(this::pollUntilResolved);
        }
    }

    boolean isRemoved() {
        return removed;
    }

    /** Whether this class alone is responsible for handling a log that has closed itself. */
    boolean isHandlingClose() {
        return removed || checkingClose.get();
    }

    /** Whether this node has never learned from a leader that it is a member. */
    boolean isJoining() {
        return !wasMember;
    }

    /** Marks the start of shutdown, after which nothing is queried or halted. */
    void markStopping() {
        stopping = true;
    }

    /** Called after a membership change was applied. */
    void onMembersChanged() throws IOException {
        RaftServer.@Nullable Division current = division;
        if (current == null) {
            return;
        }
        if (isMember(current)) {
            markMember(current);
        } else if (wasMember) {
            markRemoved(current);
        }
    }

    private void markMember(RaftServer.Division current) throws IOException {
        if (current.getRaftConf().getCurrentPeers().isEmpty()) {
            // This is the initial configuration, before any leader has sent the group.
            return;
        }
        identity.markMember();
        wasMember = true;
        // Use another thread: the holder of the required lock may be waiting for this one. A virtual thread
        // would block that lock while it waits for a carrier thread.
        Thread.ofPlatform().daemon().name("standby").start(() -> StandbyRole.assume(current));
    }

    private void markRemoved(RaftServer.Division current) {
        if (!removed) {
            removed = true;
            LOGGER.atWarn()
                    .addKeyValue("node", current.getId())
                    .log("This node is no longer a member of its cluster and can be shut down");
        }
    }

    /** Called when Ratis has closed the log without being requested to. */
    void onUnexpectedClose() {
        if (checkingClose.compareAndSet(false, true)) {
            Thread.ofVirtual().name("membershipCheck").start(this::haltUnlessRemoved);
        }
    }

    private void haltUnlessRemoved() {
        RaftServer.@Nullable Division current = division;
        try {
            if (current != null && isRemovalConfirmed(current)) {
                markRemoved(current);
                return;
            }
        } catch (RuntimeException | Error e) {
            halt.halt("The Raft log closed itself, and no member could be queried for the reason", e);
            return;
        }
        halt.halt("the log closed itself", null);
    }

    private void pollUntilResolved() {
        RaftServer.@Nullable Division current = division;
        while (current != null && !stopping && !isMember(current)) {
            try {
                if (isRemovalConfirmed(current)) {
                    markRemoved(current);
                    return;
                }
            } catch (RuntimeException | Error e) {
                LOGGER.atError().setCause(e).log("The membership check of this node failed and will be retried");
            }
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
    }

    private boolean isRemovalConfirmed(RaftServer.Division current) {
        List<RaftPeer> others = new ArrayList<>(current.getRaftConf().getAllPeers());
        others.removeIf(peer -> peer.getId().equals(current.getId()));
        Deadline deadline = Deadline.after(others.isEmpty() ? Duration.ZERO : CHECK_TIMEOUT);
        try (RaftAdminClient admin = new RaftAdminClient(current.getGroup().getGroupId(), transport, REQUEST_TIMEOUT)) {
            while (!deadline.isExpired() && !stopping) {
                for (RaftPeer peer : others) {
                    @Nullable
                    MembershipView view = admin.tryQueryMembership(peer).orElse(null);
                    if (view != null && view.stable()) {
                        return view.member(current.getId().toString()) == null;
                    }
                }
                Thread.sleep(RETRY_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /** Whether the node is a member. During a membership change, the new configuration counts. */
    static boolean isMember(RaftServer.Division current) {
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .flatMap(role -> current.getRaftConf().getCurrentPeers(role).stream())
                .anyMatch(peer -> peer.getId().equals(current.getId()));
    }
}
