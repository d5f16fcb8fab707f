/**
 * The replicated log implementation on Apache Ratis. Only this package uses Ratis. Other packages use {@link
 * dev.concordat.coordinator.log.raft.RatisLog}.
 *
 * <p>These behaviours of Ratis 3.3.1 are overridden. {@code RaftSettings} gives the reason for each changed setting.
 *
 * <ul>
 *   <li>The directory is not synced after the vote file is renamed, and a failed write replaces the vote with an empty
 *       file. The workaround is a replacement {@code AtomicFileOutputStream} ({@code AtomicFileOutputStreamTest},
 *       {@code PowerCutIT}).
 *   <li>A candidate writes its own vote without the server's lock, which can erase a later vote. The workaround is
 *       {@code VoteFile} ({@code LateVoteWriteTest}).
 *   <li>The exceptions of other nodes are deserialized without a filter. The workaround is {@code SerialFilter}
 *       ({@code PeerExceptionTest}).
 *   <li>A leader rejects all entries after a transfer that fails immediately. The workaround is {@code LeaderControl}
 *       ({@code FailedTransferTest}).
 *   <li>A follower adopts the members from a snapshot that it rejects or skips, and writes them while it applies a new
 *       leader's. The workaround is {@code SnapshotReceiver}, with a temporary file per stream
 *       ({@code DeposedLeaderSnapshotTest}, {@code SnapshotReceiverTest}).
 *   <li>New log segments and installed snapshots are not synced with their directory. The workaround is
 *       {@code StorageGuard} with {@code SnapshotFiles} ({@code StorageGuardTest}).
 *   <li>A received snapshot replaces the old one before it is synced, in several steps that a restart does not resume.
 *       Abandoned transfers stay on the disk. The workaround is {@code SnapshotDirectories}
 *       ({@code InterruptedInstallationTest}, {@code SnapshotCrashIT}).
 *   <li>An open segment that ends before the snapshot survives a restart, and every append then fails.
 *       {@code LogSegments} deletes it ({@code InterruptedInstallationTest}).
 *   <li>A gap between snapshot and log is accepted, and nothing is applied afterwards. {@code LogSegments} rejects the
 *       start ({@code DamagedDirectoryTest}).
 *   <li>{@code append-entries.compose} acknowledges entries that it dropped. It must stay off
 *       ({@code AcknowledgedAppendTest}).
 *   <li>A follower acknowledges entries before flushing them, or after voting for another leader. The workaround is
 *       {@code DurableRpc} with {@code DurableAppends} ({@code DurableAppendsTest}).
 *   <li>A leader counts new entries as flushed while a truncation of its log is pending. {@code EagerCommitAppender}
 *       sends no entries until it has finished ({@code PendingTruncationTest}).
 *   <li>An installed snapshot drops queued writes, and the log's writer fails on what is missing. A snapshot is rejected
 *       until the log is flushed ({@code SnapshotReceiverTest}).
 *   <li>A log that reaches beyond an installed snapshot is kept whole. If it matches the snapshot, the next append
 *       fails, so {@code SnapshotReceiver} skips the snapshot. Otherwise a later leader would replicate entries that were
 *       never committed, so {@code EagerCommitAppender} sends the snapshot instead ({@code SnapshotReceiverTest}).
 *   <li>A deposed leader serves reads if an earlier read confirmed the same commit index. The workaround is a
 *       replacement {@code ReadIndexHeartbeats} ({@code ReadIndexHeartbeatsTest}).
 *   <li>A new leader serves reads without confirming its leadership. {@code LinearizableReader} rejects them until it has applied
 *       an entry of its term ({@code UnreadyLeaderTest}).
 *   <li>A heartbeat without a previous entry lets a follower commit a stale entry 0 after a cold start with several
 *       terms; it then rejects all entries. The workaround is {@code VerifiedCommit} ({@code VerifiedCommitTest},
 *       {@code ColdStartSoakTest}).
 *   <li>Connections have no keep-alive, and heartbeats hide stalled replication. The workaround is
 *       {@code ReplicationMonitor} with {@code LeaderControl} ({@code StalledReplicationTest}).
 *   <li>A channel keeps a node's old address, and rejects calls during a growing back-off after the node has returned.
 *       The workaround is {@code PeerBalancer} ({@code PeerBalancerTest}, {@code NewAddressIT}).
 *   <li>The members of the first start are stored, and cannot be corrected even before the first election.
 *       {@code RaftServerStarter} deletes that file ({@code ColdStartTest}).
 *   <li>The standby role is assigned only at startup. The workaround is {@code StandbyRole}
 *       ({@code RatisMembershipTest}).
 *   <li>The appender can miss a signal and wait for the next heartbeat. The workaround is {@code EagerCommitAppender}
 *       ({@code StickySignalTest}).
 *   <li>With log metadata entries off, followers learn the commit index late. The workaround is
 *       {@code EagerCommitAppender} ({@code ForwardedEntryTest}).
 *   <li>A leader that steps down holds the server's lock for up to 5 s while it waits for its appenders. The workaround is
 *       {@code EagerCommitAppender} ({@code SteppingDownTest}).
 *   <li>The log's lock is fair, so a virtual thread in its queue blocks the log until it gets a carrier thread.
 *       {@code LogStatusReader} takes it on a platform thread ({@code BusyCarriersTest}).
 *   <li>A leader that stepped down cannot stand for election for 10 s. That wait is set to three election timeouts.
 *   <li>Over 200 MB of flushed entries stay cached. The cache is set to one 8 MB segment.
 *   <li>Its metrics cost CPU time for each entry. The workaround is {@code NoRatisMetrics}.
 * </ul>
 *
 * <p>Ratis keeps its process running after a disk error, so the node exits with code 2 in these cases. Only a failure
 * to write a snapshot or to purge segments is harmless, because the log keeps its entries.
 *
 * <ul>
 *   <li>Writing or flushing an entry, or closing a segment, fails. Ratis notifies the state machine and continues.
 *   <li>Opening a segment or truncating the log fails. Ratis fails the next entry.
 *   <li>Writing the term or vote fails. Ratis logs it and continues.
 *   <li>Loading a snapshot, applying an entry or writing the members fails. Ratis closes the server.
 *   <li>A follower keeps failing to store entries or a snapshot. Ratis reports that only to the leader.
 *   <li>Anything else ends one of its threads or closes the server. The node exits after 10 s without progress, or
 *       later on a starved machine.
 * </ul>
 *
 * <p>To upgrade Ratis:
 *
 * <ol>
 *   <li>Read the commits since the last review, and update {@code docs/adr/0104-ratis-fixes.md}.
 *   <li>Compare the classes under {@code coordinator/src/main/java/org/apache/ratis} with the new release. Two shadow
 *       Ratis classes, and {@code RatisLog.open} fails if the originals are loaded instead. Delete a replacement once
 *       upstream has the fix.
 *   <li>Check that Ratis still creates its RPC type by name and calls {@code appendEntriesAsync}, that the
 *       package-private methods behind {@code LeaderControl} and {@code StandbyRole} remain, and that stale reads still
 *       reach the addressed node's state machine. {@code RatisRelay} uses them to relay polls.
 *   <li>Check the directory names and the order of steps that {@code SnapshotDirectories} describes.
 *   <li>Check the defaults that {@code RaftSettings} overrides.
 *   <li>Run {@code mvn -Pslow verify} and {@code .ci/release crash} as root.
 * </ol>
 */
@NullMarked
package dev.concordat.coordinator.log.raft;

import org.jspecify.annotations.NullMarked;
