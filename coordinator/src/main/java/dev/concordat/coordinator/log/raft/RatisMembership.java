package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.ClusterMembership;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.MembershipChange;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LeaderControl;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.util.function.CheckedBiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes a {@link MembershipGoal} step by step, sending each step to the current leader. The leader rejects a step
 * that was computed for a different membership, so that changes from several nodes cannot interleave.
 */
final class RatisMembership implements ClusterMembership {

    private static final Logger LOGGER = LoggerFactory.getLogger(RatisMembership.class);
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(25);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    /**
     * Timeout of a leadership transfer. The leader accepts no appends meanwhile, so it must not exceed their retry
     * time.
     */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(1);

    private final RaftServer.Division division;
    private final RaftTransport transport;
    private final PeerContacts contacts;

    /** This node's current address. In a single-node cluster, the log may contain an older one. */
    private final RaftOptions.Member self;

    RatisMembership(
            RaftServer.Division division, RaftTransport transport, RaftOptions.Member self, PeerContacts contacts) {
        this.division = division;
        this.transport = transport;
        this.self = self;
        this.contacts = contacts;
    }

    @Override
    public MembershipChange addOrUpdate(MemberSpec spec, Runnable beforeAdding) {
        RaftOptions.Member member = RaftOptions.Member.of(spec.node(), spec.raftAddress());
        Consumer<MembershipView> beforeStep = view -> {
            if (view.member(spec.node()) == null) {
                beforeAdding.run();
            }
        };
        return new ChangeOperation(
                        view -> new MembershipGoal.AssignRole(member, spec.voter(), view.commit()), beforeStep)
                .run();
    }

    @Override
    public MembershipChange remove(String node, Runnable beforeRemoving) {
        return new ChangeOperation(view -> new MembershipGoal.RemoveMember(node), view -> beforeRemoving.run()).run();
    }

    @Override
    public MembershipChange transferLeadership(String node) {
        return new ChangeOperation(view -> new MembershipGoal.MakeLeader(node), view -> {}).run();
    }

    /**
     * Transfers leadership to the best {@link Successor}, if this node is the leader. Makes one attempt,
     * limited by the transfer timeout. Used at shutdown, so that the other nodes need no election.
     */
    void transferToAnyFollower(LogStatus status) {
        transferToFirstEligible(status, (admin, follower) -> true);
    }

    /**
     * Transfers leadership to the best successor with enough disk space, if there is one. A leader's full disk should not
     * stop the whole cluster.
     *
     * @return whether such a voter was found, even if the transfer has failed
     */
    boolean transferToNodeWithSpace(LogStatus status) {
        AtomicBoolean found = new AtomicBoolean();
        transferToFirstEligible(status, (admin, follower) -> {
            found.set(reportsFreeSpace(admin, follower));
            return found.get();
        });
        return found.get();
    }

    private static boolean reportsFreeSpace(RaftAdminClient admin, RaftPeer follower) {
        try {
            return admin.hasFreeSpace(follower);
        } catch (IOException e) {
            LOGGER.atDebug().setCause(e).addKeyValue("node", follower.getId()).log("Could not query free disk space");
            return false;
        }
    }

    private void transferToFirstEligible(
            LogStatus status, CheckedBiFunction<RaftAdminClient, RaftPeer, Boolean, IOException> isEligible) {
        @Nullable RaftPeer self = division.getRaftConf().getPeer(division.getId());
        if (self == null || status.role() != LogStatus.RaftRole.LEADER) {
            return;
        }
        long now = ClusterClock.monotonicMillis();
        List<RaftPeer> followers = LeaderControl.appenders(division).stream()
                .map(appender ->
                        successor(appender.getFollower(), status.indices().last(), now))
                .sorted(Successor.BEST_FIRST)
                // Null for a standby.
                .map(successor -> division.getRaftConf().getPeer(RaftPeerId.valueOf(successor.node())))
                .filter(Objects::nonNull)
                .toList();
        try (RaftAdminClient admin =
                new RaftAdminClient(division.getGroup().getGroupId(), transport, TRANSFER_TIMEOUT)) {
            for (RaftPeer follower : followers) {
                if (isEligible.apply(admin, follower)) {
                    admin.transferLeadership(self, follower.getId().toString(), TRANSFER_TIMEOUT);
                    LOGGER.atInfo().addKeyValue("to", follower.getId()).log("Leadership transferred");
                    return;
                }
            }
        } catch (IOException e) {
            LOGGER.atDebug().setCause(e).log("Leadership transfer failed");
        }
    }

    private Successor successor(FollowerInfo follower, long lastIndex, long now) {
        String node = follower.getId().toString();
        return new Successor(
                node,
                follower.getLastRpcResponseTime().elapsedTimeMs()
                        <= division.properties().maxRpcTimeoutMs(),
                lastIndex - follower.getMatchIndex(),
                contacts.uptime(node, now));
    }

    /** One membership call in progress. */
    private final class ChangeOperation {

        /** Derives the goal from the first view of the group. */
        private final Function<MembershipView, MembershipGoal> goalFactory;

        /** Runs before each step that changes the members or the leader. */
        private final Consumer<MembershipView> beforeStep;

        private final Deadline deadline = Deadline.after(CHANGE_TIMEOUT);
        private final Deadline start = Deadline.after(Duration.ZERO);
        private @Nullable MembershipGoal goal;
        private boolean changed;
        /** Whether a step of this call got no reply and may still take effect. */
        private boolean stepUnconfirmed;

        private String lastStatus = "no leader was found, and nothing was changed by this call";

        private ChangeOperation(
                Function<MembershipView, MembershipGoal> goalFactory, Consumer<MembershipView> beforeStep) {
            this.goalFactory = goalFactory;
            this.beforeStep = beforeStep;
        }

        MembershipChange run() {
            try (RaftAdminClient admin =
                    new RaftAdminClient(division.getGroup().getGroupId(), transport, CHANGE_TIMEOUT)) {
                while (!deadline.isExpired()) {
                    @Nullable MembershipChange result = step(admin);
                    if (result != null) {
                        return result;
                    }
                    Thread.sleep(POLL_INTERVAL);
                }
                return new MembershipChange.Unfinished(lastStatus);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return new MembershipChange.Unfinished("this node is stopping");
            }
        }

        private @Nullable MembershipChange step(RaftAdminClient admin) {
            @Nullable RaftPeer leader = leader();
            if (leader == null) {
                return null;
            }
            try {
                Optional<MembershipView> found = admin.queryMembership(leader);
                return found.isEmpty() ? null : step(admin, leader, found.get().withAddressOf(self));
            } catch (ReconfigurationInProgressException busy) {
                lastStatus = "another membership change is in progress" + describeWait(admin, leader);
                return stepUnconfirmed || changed ? null : new MembershipChange.Refused(lastStatus);
            } catch (ReconfigurationTimeoutException unreachable) {
                return new MembershipChange.Unfinished(noResponseMessage());
            } catch (SetConfigurationException refused) {
                lastStatus = "the membership changed concurrently";
                return stepUnconfirmed || changed ? null : new MembershipChange.Refused(lastStatus);
            } catch (IOException e) {
                // The leader is gone, or stepped down with the step in its log. The next leader shows the result.
                lastStatus =
                        "the leader " + leader.getId() + " did not respond, so the result of the last step is unknown";
                stepUnconfirmed = true;
                return null;
            }
        }

        private @Nullable MembershipChange step(RaftAdminClient admin, RaftPeer leader, MembershipView view)
                throws IOException {
            if (goal == null) {
                goal = goalFactory.apply(view);
            }
            if (!view.stable()) {
                lastStatus = "another membership change is in progress" + view.describeWait();
                return stepUnconfirmed || changed ? null : new MembershipChange.Refused(lastStatus);
            }
            return switch (goal.next(view, start.elapsed())) {
                case MembershipStep.SetMembers setMembers -> {
                    beforeStep.accept(view);
                    admin.setMembers(leader, view, setMembers);
                    changed = true;
                    yield null;
                }
                case MembershipStep.TransferLeadership transfer -> {
                    beforeStep.accept(view);
                    yield tryTransfer(admin, leader, transfer.to());
                }
                case MembershipStep.Wait wait -> {
                    lastStatus = wait.reason();
                    yield null;
                }
                case MembershipStep.GiveUp giveUp -> new MembershipChange.Unfinished(giveUp.reason());
                case MembershipStep.Refuse refuse -> new MembershipChange.Refused(refuse.reason());
                case MembershipStep.Absent absent ->
                    changed || stepUnconfirmed
                            ? confirm(admin, leader, view)
                            : new MembershipChange.NotMember(nodeName());
                case MembershipStep.Reached reached -> confirm(admin, leader, view);
            };
        }

        private static String describeWait(RaftAdminClient admin, RaftPeer leader) {
            return admin.tryQueryMembership(leader)
                    .map(MembershipView::describeWait)
                    .orElse("");
        }

        /**
         * Confirms that the current membership is committed by setting it again, which the leader accepts only then.
         */
        private @Nullable MembershipChange confirm(RaftAdminClient admin, RaftPeer leader, MembershipView view)
                throws IOException {
            try {
                admin.setMembers(leader, view, new MembershipStep.SetMembers(view.voters(), view.standbys()));
                return new MembershipChange.Done(changed);
            } catch (ReconfigurationInProgressException busy) {
                lastStatus = "the membership is changing, and a majority has not stored the requested change yet";
                return null;
            }
        }

        private @Nullable MembershipChange tryTransfer(RaftAdminClient admin, RaftPeer leader, String to) {
            // A transfer that times out can still complete.
            changed = true;
            try {
                admin.transferLeadership(leader, to, TRANSFER_TIMEOUT);

            } catch (IOException timedOut) {
                lastStatus = to + " did not take over from " + leader.getId() + " in time; nothing is lost";
            }
            return null;
        }

        private String noResponseMessage() {
            return goal instanceof MembershipGoal.AssignRole assignRole
                    ? assignRole.node() + " did not answer the leader at "
                            + assignRole.member().address()
                            + ", and nothing was changed by this step: start it, and wait until it listens there"
                    : nodeName() + " did not answer the leader, and nothing was changed by this step";
        }

        private String nodeName() {
            return goal == null ? "the node" : goal.node();
        }

        private @Nullable RaftPeer leader() {
            @Nullable RaftPeerId leader = division.getInfo().getLeaderId();
            if (leader == null) {
                return null;
            }
            return leader.equals(division.getId())
                    ? RaftSettings.peer(self)
                    : division.getRaftConf().getPeer(leader);
        }
    }
}
