package dev.concordat.coordinator.log.raft;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * The target of a membership change. It is pure: the next step follows from the current membership, so an interrupted
 * change resumes when it is requested again on any node (ADR 12).
 */
sealed interface MembershipGoal {

    /**
     * Returns the next step, given the current membership.
     *
     * @param watched how long the group has been observed. Only nodes that responded to the leader in that time count
     *     as alive
     */
    MembershipStep next(MembershipView group, Duration watched);

    /** How long a node may take to respond before it counts as dead. Long enough for an election. */
    Duration PATIENCE = Duration.ofSeconds(2);

    /** Returns the node that the change concerns. */
    String node();

    /**
     * The node is to be a voter or a standby.
     *
     * @param caughtUpAt the entry that a standby must have before it is promoted
     */
    record Seated(RaftOptions.Member member, boolean votes, long caughtUpAt) implements MembershipGoal {

        @Override
        public String node() {
            return member.node();
        }

        @Override
        public MembershipStep next(MembershipView group, Duration watched) {
            RaftOptions.Member known = group.member(node());
            if (known == null) {
                // Add it as a standby first: a node that is far behind must not count in any majority.
                return new MembershipStep.Set(group.voters(), MembershipView.with(group.standbys(), member));
            }
            if (!known.equals(member)) {
                return new MembershipStep.Refuse(node() + " has the address " + known.address() + ", not "
                        + member.address() + ": remove it and add the new node under another name");
            }
            boolean voter = group.voter(node()) != null;
            if (voter == votes) {
                return new MembershipStep.Arrived();
            }
            return votes ? promote(group) : demote(group, watched);
        }

        private MembershipStep promote(MembershipView group) {
            if (group.commitOf(node()) < caughtUpAt) {
                return new MembershipStep.Wait(node() + " is a standby and has caught up to entry "
                        + group.commitOf(node()) + " of " + caughtUpAt);
            }
            return new MembershipStep.Set(MembershipView.with(group.voters(), member), group.standbysWithout(node()));
        }

        private MembershipStep demote(MembershipView group, Duration watched) {
            MembershipStep loss = MembershipGoal.withoutVoteOf(node(), group, watched);
            return loss instanceof MembershipStep.Arrived
                    ? new MembershipStep.Set(group.votersWithout(node()), MembershipView.with(group.standbys(), member))
                    : loss;
        }
    }

    /** The node is to be removed. */
    record Gone(String node) implements MembershipGoal {

        @Override
        public MembershipStep next(MembershipView group, Duration watched) {
            if (group.standby(node) != null) {
                return new MembershipStep.Set(group.voters(), group.standbysWithout(node));
            }
            if (group.voter(node) == null) {
                return new MembershipStep.Absent();
            }
            MembershipStep loss = withoutVoteOf(node, group, watched);
            return loss instanceof MembershipStep.Arrived
                    ? new MembershipStep.Set(group.votersWithout(node), group.standbys())
                    : loss;
        }
    }

    /** The node is to be the leader. */
    record Leading(String node) implements MembershipGoal {

        @Override
        public MembershipStep next(MembershipView group, Duration watched) {
            if (group.voter(node) == null) {
                return group.standby(node) == null
                        ? new MembershipStep.Absent()
                        : new MembershipStep.Refuse(
                                node + " is a standby, and only a voter can lead: promote it first");
            }
            if (group.leader().equals(node)) {
                return new MembershipStep.Arrived();
            }
            if (group.answeredWithin(node, watched)) {
                return new MembershipStep.HandOver(node);
            }
            String silence = node + " does not respond to " + group.leader() + ", which remains the leader";
            return watched.compareTo(PATIENCE) < 0
                    ? new MembershipStep.Wait(silence)
                    : new MembershipStep.GiveUp(silence);
        }
    }

    /**
     * Returns {@link MembershipStep.Arrived} if the cluster can currently do without the voter, otherwise the next
     * step.
     */
    private static MembershipStep withoutVoteOf(String node, MembershipView group, Duration watched) {
        List<RaftOptions.Member> left = group.votersWithout(node);
        if (left.isEmpty()) {
            return new MembershipStep.Refuse(
                    node + " is the last voter: without it the cluster could never decide a transaction again");
        }
        List<String> reachable = left.stream()
                .map(RaftOptions.Member::node)
                .filter(other -> group.answeredWithin(other, watched))
                .toList();
        if (reachable.size() <= left.size() / 2) {
            if (watched.compareTo(PATIENCE) < 0 || group.ledFor().compareTo(PATIENCE) < 0) {
                return new MembershipStep.Wait("too few voters are reachable " + group.leader());
            }
            return new MembershipStep.Refuse("without " + node + " only " + reachable.size() + " of " + left.size()
                    + " voters would be reachable, which is no majority: start the others, or first remove"
                    + " those that are permanently down");
        }
        if (!group.leader().equals(node)) {
            return new MembershipStep.Arrived();
        }
        return new MembershipStep.HandOver(reachable.stream()
                .max(Comparator.comparingLong(group::commitOf))
                .orElseThrow());
    }
}
