package dev.concordat.coordinator.log.raft;

import static java.util.Objects.requireNonNull;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.loop.Loop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LeaderControl;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects and repairs replication that has stalled although heartbeats or connections appear healthy (ADR 55). A leader
 * acts as {@link LeaderPolicy} decides. Any other node is ready only while its {@link LeaderProbe} succeeds, and
 * replaces its connections while the probe fails.
 */
final class ReplicationMonitor implements AutoCloseable {

    /** Checks without a successful probe after which the node is not ready; an election takes less. */
    private static final int CHECKS_UNTIL_NOT_READY = 5;

    /** Checks without a successful probe between two replacements of all connections. */
    private static final int CHECKS_PER_RECONNECT = 10;

    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    private static final Logger LOGGER = LoggerFactory.getLogger(ReplicationMonitor.class);

    private final RaftServer.Division division;
    private final NodeVitals vitals;
    private final MembershipCheck membership;
    private final LeaderProbe probe;
    private final Reconnector reconnector;
    private final LeaderPolicy policy = new LeaderPolicy();
    private final List<Loop> loops;
    private long unconfirmedChecks;

    /** Starts monitoring. */
    ReplicationMonitor(
            RaftServer.Division division, EntrySender sender, NodeVitals vitals, MembershipCheck membership) {
        this.division = division;
        this.vitals = vitals;
        this.membership = membership;
        this.probe = new LeaderProbe(division, sender);
        this.reconnector = new Reconnector(division);
        vitals.setLeaderConfirmed(false);
        this.loops = List.of(
                Loop.start(Thread.ofPlatform().daemon().name("leader-probe"), this::probe),
                Loop.start(Thread.ofPlatform().daemon().name("replication-monitor"), this::check));
    }

    /** Returns the check interval, at least one election timeout, because heartbeats are half a timeout apart. */
    private Duration interval() {
        Duration election = Duration.ofMillis(division.properties().minRpcTimeoutMs());
        return election.compareTo(MIN_INTERVAL) > 0 ? election : MIN_INTERVAL;
    }

    private void probe() throws InterruptedException {
        if (probe.check()) {
            markConfirmed();
            Thread.sleep(interval());
        } else {
            Thread.sleep(RETRY_INTERVAL);
        }
    }

    private synchronized void markConfirmed() {
        unconfirmedChecks = 0;
        vitals.setLeaderConfirmed(true);
    }

    private synchronized long countUnconfirmed() {
        if (++unconfirmedChecks > CHECKS_UNTIL_NOT_READY) {
            vitals.setLeaderConfirmed(false);
        }
        return unconfirmedChecks;
    }

    private void check() throws InterruptedException {
        Thread.sleep(interval());
        boolean reconnect = countUnconfirmed() % CHECKS_PER_RECONNECT == 0;
        if (division.getInfo().isLeader()) {
            checkAsLeader();
            return;
        }
        vitals.setCommitStalled(false);
        if (reconnect && division.getInfo().isAlive() && !membership.isRemoved()) {
            // Votes and reads use these connections too, and any node may be the next leader.
            division.getRaftConf().getAllPeers().stream()
                    .filter(peer -> !peer.getId().equals(division.getId()))
                    .forEach(peer -> reconnector.reconnect(peer.getId(), () -> {}));
        }
    }

    private void checkAsLeader() {
        Map<String, EagerCommitAppender> appenders = LeaderControl.appenders(division).stream()
                .map(EagerCommitAppender.class::cast)
                .collect(Collectors.toMap(appender -> appender.getFollowerId().toString(), appender -> appender));
        LeaderPolicy.Sample sample;
        try {
            sample = sample(appenders);
        } catch (IllegalStateException closed) {
            LOGGER.atDebug().setCause(closed).log("The log closed while it was being sampled");
            return;
        }
        LeaderPolicy.Actions actions = policy.decide(sample);
        vitals.setCommitStalled(actions.commitStalled());
        actions.reconnect().forEach(follower -> reconnect(follower, requireNonNull(appenders.get(follower.node()))));
        if (actions.stepDown()) {
            LOGGER.atWarn()
                    .addKeyValue("term", sample.term())
                    .addKeyValue("last", sample.last())
                    .addKeyValue("commit", sample.committed())
                    .log("The leader cannot commit and steps down");
            LeaderControl.stepDown(division);
        }
    }

    private LeaderPolicy.Sample sample(Map<String, EagerCommitAppender> appenders) {
        RaftLog log = division.getRaftLog();
        return new LeaderPolicy.Sample(
                division.getInfo().getCurrentTerm(),
                log.getNextIndex() - 1,
                log.getLastCommittedIndex(),
                appenders.values().stream()
                        .map(appender -> appender.sample(interval()))
                        .toList());
    }

    private void reconnect(LeaderPolicy.Follower follower, EagerCommitAppender appender) {
        // A node that is down is reported by the cluster view and its metrics.
        (follower.responsive() ? LOGGER.atWarn() : LOGGER.atDebug())
                .addKeyValue("follower", follower.node())
                .addKeyValue("acknowledged", follower.acknowledged())
                .addKeyValue("responds", follower.responsive())
                .log("Reconnecting to a follower that makes no progress");
        reconnector.reconnect(appender.getFollowerId(), appender::resendLastEntry);
    }

    @Override
    public void close() {
        loops.forEach(Loop::close);
    }
}
