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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LeaderControl;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/** Converts the state that Ratis reports into a {@link LogStatus}. */
final class LogStatusReader {

    private final RaftServer.Division division;
    private final InstantSource clock;
    private final MembershipCheck membershipCheck;
    private final PeerContacts contacts;

    /** Needs no shutdown, because its thread ends when it is idle. Each queued task has a waiting caller. */
    private final Executor platformThread = new ThreadPoolExecutor(
            0,
            1,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("log-status").factory());

    LogStatusReader(
            RaftServer.Division division, InstantSource clock, MembershipCheck membershipCheck, PeerContacts contacts) {
        this.division = division;
        this.clock = clock;
        this.membershipCheck = membershipCheck;
        this.contacts = contacts;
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
                members(leader),
                indices(info));
    }

    boolean isReadyLeader() {
        return division.getInfo().isLeaderReady();
    }

    private List<Member> members(@Nullable RaftPeerId leader) {
        Map<String, Progress> progress = progress();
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
                    node, raftRole, peer.getAddress(), division.getRaftLog().getFlushIndex(), clock.instant(), null);
        }
        @Nullable Progress follower = progress.get(node);
        return new Member(
                node,
                raftRole,
                peer.getAddress(),
                follower == null ? null : follower.matchIndex(),
                follower == null ? null : follower.lastContactAt(),
                contacts.silence(node, ClusterClock.monotonicMillis())
                        .map(silence -> clock.instant().minus(silence))
                        .orElse(null));
    }

    /** The leader's data about one follower. */
    private record Progress(long matchIndex, Instant lastContactAt) {}

    private Map<String, Progress> progress() {
        Map<String, Progress> progress = new TreeMap<>();
        // Not from getRoleInfoProto, which throws if this node is deposed during the call.
        for (LogAppender appender : LeaderControl.appenders(division)) {
            FollowerInfo follower = appender.getFollower();
            long silence = follower.getLastRpcResponseTime().elapsedTimeMs();
            progress.put(
                    follower.getId().toString(),
                    new Progress(follower.getMatchIndex(), clock.instant().minusMillis(silence)));
        }
        return progress;
    }

    private LogStatus.Indices indices(DivisionInfo info) {
        RaftLog log = division.getRaftLog();
        @Nullable SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
        return new LogStatus.Indices(
                lastOnPlatformThread(log),
                log.getLastCommittedIndex(),
                info.getLastAppliedIndex(),
                snapshot == null ? Replica.NO_INDEX : snapshot.getIndex());
    }

    /**
     * Keeps virtual threads out of the queue of the log's lock. That lock is fair, so while one of them waits for a
     * carrier thread, it would block every later heartbeat, vote and append.
     */
    private long lastOnPlatformThread(RaftLog log) {
        return Thread.currentThread().isVirtual()
                ? CompletableFuture.supplyAsync(() -> last(log), platformThread).join()
                : last(log);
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
