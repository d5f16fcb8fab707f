package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.LogStatus.Member;
import dev.concordat.coordinator.log.LogStatus.RaftRole;
import dev.concordat.coordinator.log.Replica;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/** Converts the state that Ratis reports into a {@link LogStatus}. */
final class LogStatusReader {

    private final RaftServer.Division division;
    private final InstantSource clock;
    private final MembershipCheck membershipCheck;

    LogStatusReader(RaftServer.Division division, InstantSource clock, MembershipCheck membershipCheck) {
        this.division = division;
        this.clock = clock;
        this.membershipCheck = membershipCheck;
    }

    LogStatus read() {
        DivisionInfo info = division.getInfo();
        @Nullable RaftPeerId leader = info.getLeaderId();
        return new LogStatus(
                division.getId().toString(),
                leader == null ? null : leader.toString(),
                info.getCurrentTerm(),
                role(info),
                info.isLeaderReady(),
                members(info, leader),
                indices(info));
    }

    boolean isReadyLeader() {
        return division.getInfo().isLeaderReady();
    }

    private List<Member> members(DivisionInfo info, @Nullable RaftPeerId leader) {
        Map<String, Progress> progress = progress(info);
        List<Member> members = new ArrayList<>();
        for (RaftPeer peer : division.getRaftConf().getAllPeers(RaftPeerRole.FOLLOWER)) {
            members.add(member(peer, peer.getId().equals(leader) ? RaftRole.LEADER : RaftRole.FOLLOWER, progress));
        }
        for (RaftPeer peer : division.getRaftConf().getAllPeers(RaftPeerRole.LISTENER)) {
            members.add(member(peer, RaftRole.LISTENER, progress));
        }
        if (membershipCheck.isRemoved() || !MembershipCheck.isMember(division)) {
            // Its own log may end before the entry that completes the removal.
            members.removeIf(member -> member.node().equals(division.getId().toString()));
        }
        members.sort(Comparator.comparing(Member::node));
        return members;
    }

    private Member member(RaftPeer peer, RaftRole raftRole, Map<String, Progress> progress) {
        String node = peer.getId().toString();
        if (peer.getId().equals(division.getId()) && raftRole == RaftRole.LEADER) {
            return new Member(
                    node, raftRole, peer.getAddress(), division.getRaftLog().getFlushIndex(), clock.instant());
        }
        @Nullable Progress follower = progress.get(node);
        return new Member(
                node,
                raftRole,
                peer.getAddress(),
                follower == null ? null : follower.matchIndex(),
                follower == null ? null : follower.lastContactAt());
    }

    /** The leader's data about one follower. */
    private record Progress(long matchIndex, Instant lastContactAt) {}

    private Map<String, Progress> progress(DivisionInfo info) {
        Map<String, Progress> progress = new TreeMap<>();
        if (!info.isLeader()) {
            return progress;
        }
        List<ServerRpcProto> followers = info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        long @Nullable [] matches = info.getFollowerMatchIndices();
        // The leader or the members may have changed between the two calls. In that case, report no progress data.
        if (matches == null || matches.length != followers.size()) {
            return progress;
        }
        for (int i = 0; i < matches.length; i++) {
            ServerRpcProto follower = followers.get(i);
            progress.put(
                    follower.getId().getId().toStringUtf8(),
                    new Progress(matches[i], clock.instant().minusMillis(follower.getLastRpcElapsedTimeMs())));
        }
        return progress;
    }

    private LogStatus.Indices indices(DivisionInfo info) {
        RaftLog log = division.getRaftLog();
        @Nullable SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
        return new LogStatus.Indices(
                last(log),
                log.getLastCommittedIndex(),
                info.getLastAppliedIndex(),
                snapshot == null ? Replica.NO_INDEX : snapshot.getIndex());
    }

    private static long last(RaftLog log) {
        try {
            return log.getNextIndex() - 1;
        } catch (IllegalStateException closed) {
            // Ratis throws this if the log was closed meanwhile, which the role also shows.
            return Replica.NO_INDEX;
        }
    }

    private RaftRole role(DivisionInfo info) {
        if (membershipCheck.isRemoved()) {
            return RaftRole.REMOVED;
        }
        if (!info.isAlive()) {
            return RaftRole.DOWN;
        }
        return membershipCheck.isJoining() ? RaftRole.JOINING : role(info.getCurrentRole());
    }

    private static RaftRole role(@Nullable RaftPeerRole role) {
        if (role == null) {
            return RaftRole.DOWN;
        }
        return switch (role) {
            case LEADER -> RaftRole.LEADER;
            case FOLLOWER -> RaftRole.FOLLOWER;
            case CANDIDATE -> RaftRole.CANDIDATE;
            case LISTENER -> RaftRole.LISTENER;
            case UNRECOGNIZED -> RaftRole.DOWN;
        };
    }
}
