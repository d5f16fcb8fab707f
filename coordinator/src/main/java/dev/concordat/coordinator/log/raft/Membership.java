package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.ClusterMembership;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.MembershipChange;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes a {@link MembershipGoal} step by step, sending each step to the current leader. The leader rejects a step
 * that was computed for a different membership, so that changes from several nodes cannot interleave.
 */
final class Membership implements ClusterMembership {

    private static final Logger LOGGER = LoggerFactory.getLogger(Membership.class);
    private static final Duration BOUND = Duration.ofSeconds(25);
    private static final Duration PAUSE = Duration.ofMillis(50);
    /**
     * Timeout of a leadership transfer. The leader accepts no appends meanwhile, so it must not exceed their retry
     * time.
     */
    private static final Duration HAND_OVER = Duration.ofSeconds(1);

    private final RaftServer.Division division;
    private final Wire wire;
    private final RaftOptions.Member self;

    /**
     * Creates the membership operations of this node.
     *
     * @param self this node's current address. In a single-node cluster, the log may contain an older one
     */
    Membership(RaftServer.Division division, Wire wire, RaftOptions.Member self) {
        this.division = division;
        this.wire = wire;
        this.self = self;
    }

    @Override
    public MembershipChange seat(Seat seat, Runnable beforeAdding) {
        RaftOptions.Member member = RaftOptions.Member.of(seat.node(), seat.raftAddress());
        return new Pursuit(
                        group -> new MembershipGoal.Seated(member, seat.voter(), group.commit()),
                        beforeAdding,
                        Membership::nothing)
                .run();
    }

    @Override
    public MembershipChange remove(String node, Runnable before) {
        return new Pursuit(group -> new MembershipGoal.Gone(node), Membership::nothing, before).run();
    }

    @Override
    public MembershipChange handOver(String node) {
        return new Pursuit(group -> new MembershipGoal.Leading(node), Membership::nothing, Membership::nothing).run();
    }

    /**
     * Transfers leadership to the voter that responded most recently, if this node is the leader. Makes one attempt,
     * limited by the transfer timeout. Used at shutdown, so that the other nodes need no election.
     */
    void leadElsewhere(LogStatus status) {
        handOver(status, (admin, follower) -> true);
    }

    /**
     * Transfers leadership to the first voter with enough disk space, if there is one. A leader's full disk should not
     * stop the whole cluster.
     */
    void leadWhereThereIsRoom(LogStatus status) {
        handOver(status, Administration::hasRoom);
    }

    /** Decides whether a follower may become the leader. */
    @FunctionalInterface
    private interface Fitness {
        boolean isFit(Administration admin, RaftPeer follower) throws IOException;
    }

    private void handOver(LogStatus status, Fitness fitness) {
        @Nullable RaftPeer self = division.getRaftConf().getPeer(division.getId());
        if (self == null || status.role() != LogStatus.Role.LEADER) {
            return;
        }
        List<RaftPeer> followers = status.members().stream()
                .filter(member -> member.role() == LogStatus.Role.FOLLOWER && member.lastContactAt() != null)
                .sorted(Comparator.comparing(LogStatus.Member::lastContactAt, Comparator.nullsFirst(Instant::compareTo))
                        .reversed())
                .map(member -> division.getRaftConf().getPeer(RaftPeerId.valueOf(member.node())))
                .filter(Objects::nonNull)
                .toList();
        try (Administration admin = new Administration(division.getGroup().getGroupId(), wire, HAND_OVER)) {
            for (RaftPeer follower : followers) {
                if (fitness.isFit(admin, follower)) {
                    admin.transfer(self, follower.getId().toString(), HAND_OVER);
                    LOGGER.atInfo().addKeyValue("to", follower.getId()).log("Leadership transferred");
                    return;
                }
            }
        } catch (IOException notInTime) {
            LOGGER.atDebug().setCause(notInTime).log("Leadership transfer failed");
        }
    }

    private static void nothing() {}

    /** Derives the goal from the first view of the group. */
    @FunctionalInterface
    private interface Aim {
        MembershipGoal at(MembershipView group);
    }

    /** One membership call in progress. */
    private final class Pursuit {

        private final Aim aim;
        private final Runnable beforeAdding;
        private final Runnable beforeChanging;
        private final Deadline end = Deadline.in(BOUND);
        private final Deadline start = Deadline.in(Duration.ZERO);
        private @Nullable MembershipGoal goal;
        private boolean changed;
        /** Whether a step of this call got no reply and may still take effect. */
        private boolean open;

        private String last = "no leader was found, and nothing was changed by this call";

        /** One of the two callbacks runs before each step, depending on whether the node is already a member. */
        private Pursuit(Aim aim, Runnable beforeAdding, Runnable beforeChanging) {
            this.aim = aim;
            this.beforeAdding = beforeAdding;
            this.beforeChanging = beforeChanging;
        }

        MembershipChange run() {
            try (Administration admin = new Administration(division.getGroup().getGroupId(), wire, BOUND)) {
                while (!end.isOver()) {
                    @Nullable MembershipChange over = step(admin);
                    if (over != null) {
                        return over;
                    }
                    Thread.sleep(PAUSE);
                }
                return new MembershipChange.Unfinished(last);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return new MembershipChange.Unfinished("this node is stopping");
            }
        }

        private @Nullable MembershipChange step(Administration admin) {
            @Nullable RaftPeer leader = leader();
            if (leader == null) {
                return null;
            }
            try {
                Optional<MembershipView> found = admin.ask(leader);
                return found.isEmpty() ? null : step(admin, leader, found.get().withAddressOf(self));
            } catch (ReconfigurationInProgressException busy) {
                last = "another membership change is in progress" + waitsFor(admin, leader);
                return open || changed ? null : new MembershipChange.Refused(last);
            } catch (ReconfigurationTimeoutException silent) {
                return new MembershipChange.Unfinished(silence());
            } catch (SetConfigurationException refused) {
                last = "the membership changed concurrently";
                return open || changed ? null : new MembershipChange.Refused(last);
            } catch (IOException unclear) {
                // The leader is gone, or stepped down with the step in its log. The next leader shows the result.
                last = "the leader " + leader.getId() + " did not respond, so the result of the last step is unknown";
                open = true;
                return null;
            }
        }

        private @Nullable MembershipChange step(Administration admin, RaftPeer leader, MembershipView group)
                throws IOException {
            if (goal == null) {
                goal = aim.at(group);
            }
            if (!group.settled()) {
                last = "another membership change is in progress" + group.waitsFor();
                return open || changed ? null : new MembershipChange.Refused(last);
            }
            return switch (goal.next(group, start.age())) {
                case MembershipStep.Set set -> {
                    begin(group);
                    admin.set(leader, group, set);
                    changed = true;
                    yield null;
                }
                case MembershipStep.HandOver handOver -> {
                    begin(group);
                    yield handOver(admin, leader, handOver.to());
                }
                case MembershipStep.Wait wait -> {
                    last = wait.reason();
                    yield null;
                }
                case MembershipStep.GiveUp giveUp -> new MembershipChange.Unfinished(giveUp.reason());
                case MembershipStep.Refuse refuse -> new MembershipChange.Refused(refuse.reason());
                case MembershipStep.Absent absent ->
                    changed || open ? confirmed(admin, leader, group) : new MembershipChange.NotMember(nodeName());
                case MembershipStep.Arrived arrived -> confirmed(admin, leader, group);
            };
        }

        private static String waitsFor(Administration admin, RaftPeer leader) {
            try {
                return admin.ask(leader).map(MembershipView::waitsFor).orElse("");
            } catch (IOException silent) {
                return "";
            }
        }

        private void begin(MembershipView group) {
            if (group.member(nodeName()) == null) {
                beforeAdding.run();
            } else {
                beforeChanging.run();
            }
        }

        /**
         * Confirms that the current membership is committed by setting it again, which the leader accepts only then.
         */
        private @Nullable MembershipChange confirmed(Administration admin, RaftPeer leader, MembershipView group)
                throws IOException {
            try {
                admin.set(leader, group, new MembershipStep.Set(group.voters(), group.standbys()));
                return new MembershipChange.Done(changed);
            } catch (ReconfigurationInProgressException busy) {
                last = "the membership is changing, and a majority has not stored the requested change yet";
                return null;
            }
        }

        private @Nullable MembershipChange handOver(Administration admin, RaftPeer leader, String to) {
            try {
                admin.transfer(leader, to, HAND_OVER);
                changed = true;
            } catch (IOException notYet) {
                last = to + " did not take over from " + leader.getId() + " in time; nothing is lost";
            }
            return null;
        }

        private String silence() {
            return goal instanceof MembershipGoal.Seated seated
                    ? seated.node() + " did not answer the leader at "
                            + seated.member().address()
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
