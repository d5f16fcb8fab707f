package dev.concordat.coordinator.log.raft;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Limits the commit index of an append request to the entries that the request proves to match the leader's log.
 *
 * <p>Ratis 3.3.1 treats a request without a previous entry as if entry 0 had matched, and its heartbeats have none while
 * entries are in flight. A follower that holds an entry 0 of an earlier term then commits it, and from then on rejects
 * both the leader's entry 0 and everything that follows it (ADR 55).
 */
final class VerifiedCommit {

    private VerifiedCommit() {}

    static AppendEntriesRequestProto limit(AppendEntriesRequestProto request) {
        if (request.hasPreviousLog()) {
            return request;
        }
        int count = request.getEntriesCount();
        long verified = count == 0
                ? RaftLog.INVALID_LOG_INDEX
                : request.getEntries(count - 1).getIndex();
        return request.getLeaderCommit() <= verified
                ? request
                : request.toBuilder().setLeaderCommit(verified).build();
    }
}
