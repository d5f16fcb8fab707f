package org.apache.ratis.server.impl;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;

/**
 * Switches a demoted node to the standby (listener) role. Ratis assigns that role only at startup. A node demoted at
 * run time stays a follower, starts an election when the leader dies, finds that it has no vote, and closes itself (as
 * of Ratis 3.3.1; see ADR 12).
 */
public final class StandbyRole {

    private StandbyRole() {}

    /** Switches the role if the node is a follower that its configuration lists as a standby. */
    public static void assume(RaftServer.Division division) {
        RaftServerImpl server = (RaftServerImpl) division;
        synchronized (server) {
            RaftConfigurationImpl members = server.getRaftConf();
            if (server.getInfo().isFollower()
                    && members.isStable()
                    && members.containsInConf(server.getId(), RaftPeerRole.LISTENER)) {
                server.getRole().transitionRole(RaftPeerRole.LISTENER);
            }
        }
    }
}
