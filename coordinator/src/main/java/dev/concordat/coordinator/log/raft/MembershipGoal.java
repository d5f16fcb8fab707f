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
     * @param observedFor how long the group has been observed. Only nodes that responded to the leader in that time count
     *     as alive
     */
    MembershipStep next(MembershipView view, Duration observedFor);

    /** How long a node may take to respond before it counts as dead. Long enough for an election. */
    Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    /** Returns the node that the change concerns. */
    String node();

    /**
     * The node is to be a voter or a standby.
     *
     * @param caughtUpAt the entry that a standby must have before it is promoted
     */
    record AssignRole(RaftOptions.Member member, boolean asVoter, long caughtUpAt) implements MembershipGoal {

        @Override
        public String node() {
            return member.node();
        }

        @Override
        public MembershipStep next(MembershipView view, Duration observedFor) {
            RaftOptions.Member existing = view.member(node());
            if (existing == null) {
                // Add it as a standby first: a node that is far behind must not count in any majority.
                return new MembershipStep.SetMembers(view.voters(), MembershipView.with(view.standbys(), member));
            }
            if (!existing.equals(member)) {
                return new MembershipStep.Refuse(node() + " has the address " + existing.address() + ", not "
                        + member.address() + ": remove it and add the new node under another name");
            }
            boolean voter = view.voter(node()) != null;
            if (voter == asVoter) {
                return new MembershipStep.Reached();
            }
            return asVoter
                    ? promote(view)
                    : removeVoter(node(), MembershipView.with(view.standbys(), member), view, observedFor);
        }

        private MembershipStep promote(MembershipView view) {
            if (view.commitOf(node()) < caughtUpAt) {
                return new MembershipStep.Wait(node() + " is a standby and has caught up to entry "
                        + view.commitOf(node()) + " of " + caughtUpAt);
            }
            return new MembershipStep.SetMembers(
                    MembershipView.with(view.voters(), member), view.standbysWithout(node()));
        }
    }

    /** The node is to be removed. */
    record RemoveMember(String node) implements MembershipGoal {

        @Override
        public MembershipStep next(MembershipView view, Duration observedFor) {
            if (view.standby(node) != null) {
                return new MembershipStep.SetMembers(view.voters(), view.standbysWithout(node));
            }
            if (view.voter(node) == null) {
                return new MembershipStep.Absent();
            }
            return removeVoter(node, view.standbys(), view, observedFor);
        }
    }

    /** The node is to be the leader. */
    record MakeLeader(String node) implements MembershipGoal {

        @Override
        public MembershipStep next(MembershipView view, Duration observedFor) {
            if (view.voter(node) == null) {
                return view.standby(node) == null
                        ? new MembershipStep.Absent()
                        : new MembershipStep.Refuse(
                                node + " is a standby, and only a voter can lead: promote it first");
            }
            if (view.leader().equals(node)) {
                return new MembershipStep.Reached();
            }
            if (view.respondedWithin(node, observedFor)) {
                return new MembershipStep.TransferLeadership(node);
            }
            String reason = node + " does not respond to " + view.leader() + ", which remains the leader";
            return observedFor.compareTo(RESPONSE_TIMEOUT) < 0
                    ? new MembershipStep.Wait(reason)
                    : new MembershipStep.GiveUp(reason);
        }
    }

    /**
     * Returns the next step towards a group in which the node is no voter. It sets the members only if the cluster can
     * currently do without that voter.
     *
     * @param standbys the standbys of that group
     */
    private static MembershipStep removeVoter(
            String node, List<RaftOptions.Member> standbys, MembershipView view, Duration observedFor) {
        List<RaftOptions.Member> remaining = view.votersWithout(node);
        if (remaining.isEmpty()) {
            return new MembershipStep.Refuse(
                    node + " is the last voter: without it the cluster could never decide a transaction again");
        }
        List<String> reachable = remaining.stream()
                .map(RaftOptions.Member::node)
                .filter(other -> view.respondedWithin(other, observedFor))
                .toList();
        if (reachable.size() <= remaining.size() / 2) {
            if (observedFor.compareTo(RESPONSE_TIMEOUT) < 0
                    || view.leaderUptime().compareTo(RESPONSE_TIMEOUT) < 0) {
                return new MembershipStep.Wait("too few voters are reachable from " + view.leader());
            }
            return new MembershipStep.Refuse("without " + node + " only " + reachable.size() + " of " + remaining.size()
                    + " voters would be reachable, which is no majority: start the others, or first remove"
                    + " those that are permanently down");
        }
        if (!view.leader().equals(node)) {
            return new MembershipStep.SetMembers(remaining, standbys);
        }
        return new MembershipStep.TransferLeadership(
                reachable.stream().max(Comparator.comparingLong(view::commitOf)).orElseThrow());
    }
}
