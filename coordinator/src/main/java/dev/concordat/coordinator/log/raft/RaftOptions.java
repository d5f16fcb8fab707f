package dev.concordat.coordinator.log.raft;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The options that a node needs to participate in the replicated log.
 *
 * @param node the name of this node, unique in the cluster and never reused for another node
 * @param cluster the name of the cluster
 * @param dataDir this node's data directory; the log is in its subdirectory {@code raft}
 * @param members the initial voters, including this node; one member makes a single-node cluster. The membership stored
 *     in the data directory takes precedence
 * @param joining whether this node is to be added to a running cluster. It is then the only element of {@code members}
 * @param snapshotEvery the number of entries after which a snapshot is written
 * @param minFreeBytes the free disk space below which new work is rejected. Below an eighth of it, the node does not
 *     start
 * @param timing the timeouts
 * @param clock timestamps the entries while this node is the leader (R4). A {@link ClusterClock} is compared with
 *     the other nodes' clocks
 * @param tls supplies the mutual TLS context for each new connection between nodes, or null for no TLS
 */
public record RaftOptions(
        String node,
        String cluster,
        Path dataDir,
        List<Member> members,
        boolean joining,
        long snapshotEvery,
        long minFreeBytes,
        Timing timing,
        InstantSource clock,
        @Nullable Supplier<SSLContext> tls) {

    /** Default number of entries between two snapshots. */
    public static final long DEFAULT_SNAPSHOT_EVERY = 100_000;

    /** Default disk space threshold: enough for two log segments and a sizeable snapshot. */
    public static final long DEFAULT_MIN_FREE_BYTES = 128L * 1024 * 1024;

    public RaftOptions {
        members = List.copyOf(members);
        if (node.isBlank() || cluster.isBlank()) {
            throw new IllegalArgumentException("the node id and the cluster id must not be blank");
        }
        if (members.stream().filter(member -> member.node().equals(node)).count() != 1) {
            throw new IllegalArgumentException(
                    "node " + node + " must be listed exactly once among the members " + members);
        }
        if (members.stream().map(Member::node).distinct().count() != members.size()) {
            throw new IllegalArgumentException("two members have the same name in " + members);
        }
        if (joining && members.size() != 1) {
            throw new IllegalArgumentException("a joining node must list only itself as a member");
        }
        if (snapshotEvery < 1) {
            throw new IllegalArgumentException("snapshots are at least one entry apart");
        }
    }

    /** Creates options with defaults for all other values. */
    public static RaftOptions of(String node, String cluster, Path dataDir, List<Member> members, boolean joining) {
        return new RaftOptions(
                node,
                cluster,
                dataDir,
                members,
                joining,
                DEFAULT_SNAPSHOT_EVERY,
                DEFAULT_MIN_FREE_BYTES,
                Timing.DEFAULT,
                InstantSource.system(),
                null);
    }

    /** Returns a copy with other timeouts. */
    public RaftOptions withTiming(Timing other) {
        return new RaftOptions(
                node, cluster, dataDir, members, joining, snapshotEvery, minFreeBytes, other, clock, tls);
    }

    /** Returns a copy with another disk space threshold. */
    public RaftOptions withMinFreeBytes(long bytes) {
        return new RaftOptions(node, cluster, dataDir, members, joining, snapshotEvery, bytes, timing, clock, tls);
    }

    /** Returns a copy with another clock. */
    public RaftOptions withClock(InstantSource other) {
        return new RaftOptions(
                node, cluster, dataDir, members, joining, snapshotEvery, minFreeBytes, timing, other, tls);
    }

    /** Returns a copy with the given TLS context, or without TLS for null. */
    public RaftOptions withTls(@Nullable Supplier<SSLContext> other) {
        return new RaftOptions(
                node, cluster, dataDir, members, joining, snapshotEvery, minFreeBytes, timing, clock, other);
    }

    Member self() {
        return members.stream()
                .filter(member -> member.node().equals(node))
                .findFirst()
                .orElseThrow();
    }

    Path raftDir() {
        return dataDir.resolve("raft");
    }

    /**
     * A voter.
     *
     * @param host the host name or address on which it listens and at which the other nodes reach it
     * @param port its Raft port
     */
    public record Member(String node, String host, int port) {

        /**
         * Parses {@code host:port}.
         *
         * @throws IllegalArgumentException if the address does not have that form
         */
        public static Member of(String node, String address) {
            int colon = address.lastIndexOf(':');
            if (colon < 1) {
                throw new IllegalArgumentException("a raft address is host:port, not '" + address + "'");
            }
            return new Member(node, address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
        }

        String address() {
            return host + ":" + port;
        }
    }

    /**
     * The timeouts of this node.
     *
     * @param electionMin the minimum time without a leader before it starts an election
     * @param electionMax the maximum such time
     * @param leaderTimeout how long an append or a read tries to reach a leader before it is rejected
     * @param appendTimeout how long an append may take before it fails as indeterminate
     */
    public record Timing(Duration electionMin, Duration electionMax, Duration leaderTimeout, Duration appendTimeout) {

        private static final Duration DEFAULT_ELECTION_TIMEOUT = Duration.ofMillis(300);

        /** The defaults: failover usually takes less than a second, and calls return within five seconds. */
        public static final Timing DEFAULT = withElectionTimeout(DEFAULT_ELECTION_TIMEOUT);

        /**
         * Creates timeouts with an election timeout of one to two times the given time, and defaults for the rest.
         * Ratis checks the clock once per timeout and so waits up to one timeout longer, which keeps two nodes from
         * becoming candidates simultaneously.
         */
        public static Timing withElectionTimeout(Duration election) {
            return new Timing(election, election.multipliedBy(2), Duration.ofSeconds(2), Duration.ofSeconds(5));
        }

        public Timing {
            if (electionMin.isZero() || electionMin.isNegative() || electionMin.compareTo(electionMax) >= 0) {
                throw new IllegalArgumentException("election timeouts are positive, the shorter one first");
            }
            if (appendTimeout.compareTo(leaderTimeout) < 0) {
                throw new IllegalArgumentException("the append timeout must be at least the leader timeout");
            }
        }
    }

    /** Returns the Raft group id. It is derived from the cluster name, so it is the same on every node. */
    UUID groupUuid() {
        return UUID.nameUUIDFromBytes(("concordat/" + cluster).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the free disk space below which the node does not start. */
    long minFreeBytesAtStart() {
        return minFreeBytes / 8;
    }
}
