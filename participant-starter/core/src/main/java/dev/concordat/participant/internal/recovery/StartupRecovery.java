package dev.concordat.participant.internal.recovery;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.internal.Sleep;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/**
 * Resolves a service's prepared branches in one database at startup, before the service uses that database. A schema
 * change would wait for their locks, and there may be no other instance to finish them. Inquiries run on a separate
 * thread until {@link #onStarted()}, however long the startup takes. The startup itself waits for a limited time, and
 * only for branches prepared before it began: a busy service always has newer ones, which their own instances finish.
 */
public final class StartupRecovery implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StartupRecovery.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration WARNING_DELAY = Duration.ofMillis(500);
    private static final int THREADS = 1;

    private final ResourceRegistry resources;
    private final Runnable inquiry;
    private final Supplier<List<BlockingBranch>> blocking;
    private final Timing timing;
    private final BackgroundWork work = new BackgroundWork(THREADS);
    private final PhaseTwo phaseTwo;
    /** The startup does not wait for a branch of a cluster that this service does not use. */
    private Predicate<BranchKey> resolvable = branch -> true;

    private boolean stopped;
    private volatile List<BlockingBranch> lastBlocking = List.of();

    /**
     * The time limits of startup recovery.
     *
     * @param maxWait maximum time that the startup waits
     * @param interval time between inquiries
     * @param executionTimeout maximum time to execute one batch of decisions
     * @param minAge minimum age of a branch that was prepared before this startup
     */
    public record Timing(Duration maxWait, Duration interval, Duration executionTimeout, Duration minAge) {}

    /**
     * Creates the recovery for the branches of {@code owner} in the database of {@code resources}.
     */
    public static StartupRecovery create(
            ResourceRegistry resources,
            Supplier<List<BlockingBranch>> blocking,
            Gid.Owner owner,
            Clusters clusters,
            Duration grace,
            Timing timing) {
        PhaseTwo phaseTwo = new PhaseTwo(resources, THREADS, timing.executionTimeout());
        Duration effectiveGrace = grace.compareTo(timing.minAge()) < 0 ? grace : timing.minAge();
        ClusterRecovery recovery =
                new ClusterRecovery(owner.participant(), resources, clusters, phaseTwo, effectiveGrace);

        StartupRecovery created = new StartupRecovery(resources, recovery::run, blocking, phaseTwo, timing);
        created.resolvable = clusters::containsOwnerOf;
        return created;
    }

    StartupRecovery(
            ResourceRegistry resources,
            Runnable inquiry,
            Supplier<List<BlockingBranch>> blocking,
            PhaseTwo phaseTwo,
            Timing timing) {
        this.resources = resources;
        this.inquiry = inquiry;
        this.blocking = blocking;
        this.phaseTwo = phaseTwo;
        this.timing = timing;
    }

    /**
     * Starts the inquiries, and returns when all branches prepared before this startup are finished or the time limit
     * has passed. Does not wait for an unreachable database.
     */
    public void await() {
        try {
            Set<BranchKey> preexisting = resources.inDoubt().stream()
                    .filter(branch -> branch.age().compareTo(timing.minAge()) >= 0)
                    .map(PreparedBranch::branch)
                    .filter(resolvable)
                    .collect(Collectors.toCollection(LinkedHashSet::new));
            work.repeat("resolve branches in doubt at startup", timing.interval(), this::runRound);
            if (!preexisting.isEmpty()) {
                await(preexisting);
            }
        } catch (DataAccessException e) {
            LOG.warn("Could not list prepared transactions during startup recovery, problem={}", e.toString());
        }
    }

    private void runRound() {
        lastBlocking = blocking.get();
        if (!lastBlocking.isEmpty()) {
            inquiry.run();
            lastBlocking = blocking.get();
        }
    }

    private void await(Set<BranchKey> preexisting) {
        long begin = System.nanoTime();
        long deadline = begin + timing.maxWait().toNanos();
        boolean warned = false;
        Set<BranchKey> remaining = new LinkedHashSet<>(preexisting);
        while (true) {
            remaining.retainAll(
                    resources.inDoubt().stream().map(PreparedBranch::branch).collect(Collectors.toSet()));
            long now = System.nanoTime();
            if (remaining.isEmpty()) {
                LOG.info(
                        "Startup recovery finished all previously prepared branches, branches={}, waited={}",
                        preexisting.size(),
                        Duration.ofNanos(now - begin));
                return;
            }
            if (!warned && (now - begin >= WARNING_DELAY.toNanos() || now >= deadline)) {
                warned = true;
                logWaiting(remaining);
            }
            if (now >= deadline || !Sleep.unlessInterrupted(POLL_INTERVAL)) {
                LOG.warn(
                        "Startup continues with branches still in doubt, which are resolved in the background."
                                + " A schema change of a table that they lock will wait for them, branches={}",
                        remaining.size());
                return;
            }
        }
    }

    private void logWaiting(Set<BranchKey> branches) {
        for (BlockingBranch branch : blocking.get()) {
            if (branches.contains(branch.branch())) {
                LOG.warn(
                        "Startup is waiting for the outcome of a prepared branch of this"
                                + " service, transaction={}, branch={}, preparedAt={}, tables={}",
                        branch.branch().transaction(),
                        branch.branch().branch(),
                        branch.since(),
                        branch.tables());
            }
        }
    }

    /** Stops this recovery once the application has started; regular recovery takes over. */
    public synchronized void onStarted() {
        stop();
    }

    /** Whether branches held locks at the last check. */
    public boolean hasBlockingBranches() {
        return !lastBlocking.isEmpty();
    }

    /** Stops this recovery. If the startup did not complete, logs the branches that may have blocked it. */
    @Override
    public synchronized void close() {
        if (!stopped) {
            for (BlockingBranch branch : lastBlocking) {
                LOG.error(
                        "Startup was aborted while a prepared branch of this service held its"
                                + " locks, transaction={}, branch={}, preparedAt={}, tables={}",
                        branch.branch().transaction(),
                        branch.branch().branch(),
                        branch.since(),
                        branch.tables());
            }
        }
        stop();
    }

    private void stop() {
        stopped = true;
        work.close();
        phaseTwo.close();
    }
}
