package org.apache.ratis.server.impl;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.TransferLeadershipRequest;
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

    /**
     * Starts a leadership transfer. If it fails immediately, Ratis 3.3.1 keeps it pending without a timeout, and the
     * leader rejects all entries from then on. This method ends such a transfer.
     */
    public static CompletableFuture<RaftClientReply> transfer(
            RaftServer.Division division, TransferLeadershipRequest request) throws IOException {
        RaftServerImpl server = (RaftServerImpl) division;
        synchronized (server) {
            TransferLeadership transfer = server.getTransferLeadership();
            boolean inProgress = transfer.isSteppingDown();
            try {
                CompletableFuture<RaftClientReply> reply = server.transferLeadershipAsync(request);
                inProgress |= !reply.isDone();
                return reply;
            } finally {
                if (!inProgress) {
                    transfer.complete(TransferLeadership.Result.DIFFERENT_LEADER);
                }
            }
        }
    }

    /** Makes the leader a follower that lets the others stand for election first. Returns without waiting. */
    public static void stepDown(RaftServer.Division division) {
        ((RaftServerImpl) division)
                .getRole()
                .getLeaderState()
                .ifPresent(leader -> leader.submitStepDownEvent(StepDownReason.LOST_MAJORITY_HEARTBEATS));
    }
}
