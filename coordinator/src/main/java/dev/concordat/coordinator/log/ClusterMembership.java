package dev.concordat.coordinator.log;

/**
 * Changes the members of the cluster, one node at a time. It can be called on any node. Calls block and return within
 * half a minute. Thread-safe, and safe to use on several nodes concurrently: of two overlapping changes, one is
 * rejected.
 *
 * <p>Every call can be repeated and then resumes from the current membership. Not promised: that a call which returned
 * {@link MembershipChange.Unfinished} changed nothing.
 */
public interface ClusterMembership {

    /**
     * The requested address and role of a member.
     *
     * @param raftAddress the node's Raft address, as host:port
     * @param voter false for a standby, which receives the log and has no vote
     */
    record MemberSpec(String node, String raftAddress, boolean voter) {}

    /**
     * Adds, promotes or demotes the node. It becomes a voter only after it has caught up.
     *
     * @param beforeAdding runs before the node is added, each time it is found not to be a member. An exception from it
     *     ends the call
     */
    MembershipChange addOrUpdate(MemberSpec spec, Runnable beforeAdding);

    /**
     * Removes the node. A leader transfers leadership first.
     *
     * @param beforeRemoving runs once the removal is found to be allowed and before anything is changed, possibly several
     *     times. An exception from it ends the call
     */
    MembershipChange remove(String node, Runnable beforeRemoving);

    /** Transfers leadership to the given voter. */
    MembershipChange transferLeadership(String node);
}
