package dev.concordat.coordinator.log.raft;

import java.util.List;

/** The next step towards a {@link MembershipGoal}. */
sealed interface MembershipStep {

    /** The goal is reached. */
    record Reached() implements MembershipStep {}

    /** Set the members, which differ from the current ones by one node. */
    record SetMembers(List<RaftOptions.Member> voters, List<RaftOptions.Member> standbys) implements MembershipStep {
        public SetMembers {
            voters = List.copyOf(voters);
            standbys = List.copyOf(standbys);
        }
    }

    /** Transfer leadership to another node. */
    record TransferLeadership(String to) implements MembershipStep {}

    /** Check again shortly. The reason is reported if the call times out. */
    record Wait(String reason) implements MembershipStep {}

    /** The change is not possible now, and waiting would not help. */
    record GiveUp(String reason) implements MembershipStep {}

    /** The change is not allowed. */
    record Refuse(String reason) implements MembershipStep {}

    /** There is no such member. */
    record Absent() implements MembershipStep {}
}
