package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.EntryCodec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Builds the Ratis configuration. It lists every setting that differs from its default or is pinned to it, each with
 * the reason.
 */
final class RaftSettings {

    /** Maximum number of appends pending at the leader, from all nodes. */
    private static final int PENDING_APPENDS = 4_096;

    /** Snapshots kept: the newest, and one before it in case the newest turns out to be unreadable. */
    private static final int SNAPSHOTS_KEPT = 2;

    /**
     * The segment size. The leader needs only the newest entries of a closed segment, for slightly lagging followers.
     */
    private static final SizeInBytes SEGMENT = SizeInBytes.valueOf("8MB");

    /** Maximum size of the entries in one message, and so of a single entry. */
    static final SizeInBytes MAX_BATCH = SizeInBytes.valueOf(4L * EntryCodec.MAX_BYTES);

    private RaftSettings() {}

    static RaftGroup group(RaftOptions options) {
        RaftGroupId id = RaftGroupId.valueOf(options.groupUuid());
        if (options.joining()) {
            // Start as a listener without a group, which neither requests nor grants votes until a leader adds it.
            return RaftGroup.valueOf(id, peer(options.self(), RaftPeerRole.LISTENER));
        }
        return RaftGroup.valueOf(
                id, options.members().stream().map(RaftSettings::peer).toList());
    }

    static RaftPeer peer(RaftOptions.Member member) {
        return peer(member, RaftPeerRole.FOLLOWER);
    }

    private static RaftPeer peer(RaftOptions.Member member, RaftPeerRole startupRole) {
        return RaftPeer.newBuilder()
                .setId(RaftPeerId.valueOf(member.node()))
                .setAddress(member.address())
                .setStartupRole(startupRole)
                .build();
    }

    static RaftProperties properties(RaftOptions options) {
        RaftProperties properties = new RaftProperties();
        configureStorage(properties, options);
        configureSnapshots(properties, options);
        configureReads(properties, options);
        configureElections(properties, options);
        configureLimits(properties);
        configureMembership(properties);
        configureNetwork(properties, options);
        return properties;
    }

    private static void configureStorage(RaftProperties properties, RaftOptions options) {
        // The default is under /tmp, which is not persistent.
        RaftServerConfigKeys.setStorageDir(properties, List.of(options.raftDir().toFile()));
        // A node that starts on a full disk would halt at its first entry. The limit is far below the threshold for new
        // work, so that a node that stopped at the threshold can still finish existing transactions.
        RaftServerConfigKeys.setStorageFreeSpaceMin(properties, SizeInBytes.valueOf(options.minFreeBytesAtStart()));
        // Pinned: an entry counts only when it has been flushed (R9).
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
        // Pinned: the other policy drops the acknowledged entries that follow a damaged one.
        RaftServerConfigKeys.Log.setCorruptionPolicy(properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        // The default acknowledges entries that were never stored. While an append is being flushed, a longer one that
        // starts with the same entry is dropped as a duplicate, but acknowledged up to its last entry. The leader
        // counts those entries towards a majority and never resends them.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        // The default acknowledges a repeated append before the first one is flushed.
        RaftConfigKeys.Rpc.setType(properties, new DurableRpc());
        // The default writes, flushes and sends an additional entry to record each commit. That lets a survivor report
        // the commit index after a majority is lost, a case in which we restore from a backup.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // The defaults cache 200 MB of flushed entries in memory, in addition to one open segment of 32 MB.
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SEGMENT);
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 1);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SEGMENT);
        // Our state makes requests idempotent. This cache only avoids duplicate entries during a failover.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.valueOf(10, TimeUnit.SECONDS));
    }

    private static void configureSnapshots(RaftProperties properties, RaftOptions options) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, options.snapshotEvery());
        // Speeds up the start after a graceful shutdown.
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, SNAPSHOTS_KEPT);
        // Otherwise one dead follower blocks all purging and fills the other disks. It gets a snapshot instead.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        // The default keeps segments until 1,024 more entries have arrived, which may be gigabytes on a full disk.
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    }

    private static void configureReads(RaftProperties properties, RaftOptions options) {
        // The default serves reads from a leader that may have been deposed.
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        // Pinned: with a leader lease, a long process pause could violate safety.
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
        RaftServerConfigKeys.Read.setTimeout(properties, time(options.timing().leaderTimeout()));
    }

    private static void configureElections(RaftProperties properties, RaftOptions options) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, time(options.timing().electionMin()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, time(options.timing().electionMax()));
        // Pinned: a partitioned node must not depose a working leader when it comes back.
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
        // A leader that stepped down for lack of responses may be a candidate again after a few election timeouts. With
        // the default of 10 s, a cluster with one dead node has no leader for that long whenever a new leader falters.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                properties, time(options.timing().electionMax().multipliedBy(3)));
        // The default of 3 s would outlast several elections.
        RaftServerConfigKeys.Rpc.setRequestTimeout(
                properties, time(options.timing().leaderTimeout()));
    }

    private static void configureLimits(RaftProperties properties) {
        // All limits exceed our largest entry. An append that hits a limit is rejected.
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, MAX_BATCH);
        // Send snapshots in chunks: a follower keeps only one chunk in memory.
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(
                properties, SizeInBytes.valueOf(EntryCodec.MAX_BYTES));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(8L * EntryCodec.MAX_BYTES));
        RaftServerConfigKeys.Write.setElementLimit(properties, PENDING_APPENDS);
        RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf(64L * EntryCodec.MAX_BYTES));
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf(32L * EntryCodec.MAX_BYTES));
    }

    private static void configureMembership(RaftProperties properties) {
        // The default of three election timeouts may be too short to load a large snapshot.
        RaftServerConfigKeys.setStagingTimeout(properties, TimeDuration.valueOf(10, TimeUnit.SECONDS));
    }

    private static void configureNetwork(RaftProperties properties, RaftOptions options) {
        // The default waits for up to a millisecond between any two messages to a follower, heartbeats among them.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        // By default, a node that was down for half a minute is contacted only every five seconds, which delays its
        // catch-up.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "1ms,10, 100ms,20, 500ms,1000000");
        // Listen only on the address that the other nodes use: the Raft port is not for clients.
        GrpcConfigKeys.Server.setHost(properties, options.self().host());
        GrpcConfigKeys.Server.setPort(properties, options.self().port());
        RaftClientConfigKeys.Rpc.setRequestTimeout(
                properties, time(options.timing().leaderTimeout()));
    }

    static TimeDuration time(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
