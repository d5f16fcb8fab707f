package org.apache.ratis.server.impl;

import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState.StepDownReason;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Gives access to the package-private state of a Ratis leader. The public way to step down, a leadership transfer, is
 * rejected by a leader that has not committed the first entry of its term (as of Ratis 3.3.1; see ADR 55).
 */
public final class LeaderControl {

    private LeaderControl() {}

    /** Returns one appender per follower, or none if the node is not the leader. */
    public static List<LogAppender> appenders(RaftServer.Division division) {
        return ((RaftServerImpl) division)
                .getRole()
                .getLeaderState()
                .map(leader -> leader.getLogAppenders().toList())
                .orElse(List.of());
    }

    /** Makes the leader a follower that lets the others stand for election first. Returns without waiting. */
    public static void stepDown(RaftServer.Division division) {
        ((RaftServerImpl) division)
                .getRole()
                .getLeaderState()
                .ifPresent(leader -> leader.submitStepDownEvent(StepDownReason.LOST_MAJORITY_HEARTBEATS));
    }
}
