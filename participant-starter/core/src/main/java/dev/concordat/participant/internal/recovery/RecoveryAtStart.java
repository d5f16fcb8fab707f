package dev.concordat.participant.internal.recovery;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.cluster.Clusters;
import dev.concordat.participant.internal.resource.PhaseTwo;
import dev.concordat.participant.internal.resource.ResourceRouter;
import dev.concordat.participant.spi.PreparedBranch;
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
 * thread until {@link #started()}, however long the startup takes. The startup itself waits for a limited time, and
 * only for branches prepared before it began: a busy service always has newer ones, which their own instances finish.
 */
public final class RecoveryAtStart implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryAtStart.class);
    private static final Duration LOOK = Duration.ofMillis(100);
    private static final Duration SILENCE = Duration.ofMillis(500);
    private static final int THREADS = 1;

    private final ResourceRouter resource;
    private final Runnable inquiry;
    private final Supplier<List<BlockingBranch>> blocking;
    private final Bounds bounds;
    private final BackgroundWork work = new BackgroundWork(THREADS);
    private final PhaseTwo phaseTwo;
    /** The startup does not wait for a branch of a cluster that this service does not use. */
    private Predicate<BranchKey> resolvable = branch -> true;

    private boolean over;
    private volatile List<BlockingBranch> seen = List.of();

    /**
     * The time limits of startup recovery.
     *
     * @param longest maximum time that the startup waits
     * @param interval time between inquiries
     * @param patience maximum time to execute one batch of decisions
     * @param age minimum age of a branch that was prepared before this startup
     */
    public record Bounds(Duration longest, Duration interval, Duration patience, Duration age) {}

    /**
     * Creates the recovery for the branches of {@code owner} in the database of {@code resource}.
     */
    public static RecoveryAtStart to(
            ResourceRouter resource,
            Supplier<List<BlockingBranch>> blocking,
            Gid.Owner owner,
            Clusters clusters,
            Duration grace,
            Bounds bounds) {
        PhaseTwo phaseTwo = new PhaseTwo(resource, THREADS, bounds.patience());
        Duration soonest = grace.compareTo(bounds.age()) < 0 ? grace : bounds.age();
        ClusterRecovery recovery = new ClusterRecovery(owner.participant(), resource, clusters, phaseTwo, soonest);

        RecoveryAtStart created = new RecoveryAtStart(resource, recovery::run, blocking, phaseTwo, bounds);
        created.resolvable = clusters::knows;
        return created;
    }

    RecoveryAtStart(
            ResourceRouter resource,
            Runnable inquiry,
            Supplier<List<BlockingBranch>> blocking,
            PhaseTwo phaseTwo,
            Bounds bounds) {
        this.resource = resource;
        this.inquiry = inquiry;
        this.blocking = blocking;
        this.phaseTwo = phaseTwo;
        this.bounds = bounds;
    }

    /**
     * Starts the inquiries, and returns when all branches prepared before this startup are finished or the time limit
     * has passed. Does not wait for an unreachable database.
     */
    public void await() {
        try {
            Set<BranchKey> former = resource.inDoubt().stream()
                    .filter(branch -> branch.age().compareTo(bounds.age()) >= 0)
                    .map(PreparedBranch::branch)
                    .filter(resolvable)
                    .collect(Collectors.toCollection(LinkedHashSet::new));
            work.repeat("resolve branches in doubt at startup", bounds.interval(), this::round);
            if (!former.isEmpty()) {
                await(former);
            }
        } catch (DataAccessException e) {
            LOG.warn("Could not list prepared transactions during startup recovery, problem={}", e.toString());
        }
    }

    private void round() {
        seen = blocking.get();
        if (!seen.isEmpty()) {
            inquiry.run();
            seen = blocking.get();
        }
    }

    private void await(Set<BranchKey> former) {
        long begin = System.nanoTime();
        long end = begin + bounds.longest().toNanos();
        boolean told = false;
        Set<BranchKey> left = new LinkedHashSet<>(former);
        while (true) {
            left.retainAll(
                    resource.inDoubt().stream().map(PreparedBranch::branch).collect(Collectors.toSet()));
            long now = System.nanoTime();
            if (left.isEmpty()) {
                LOG.info(
                        "Startup recovery finished all previously prepared branches, branches={}, waited={}",
                        former.size(),
                        Duration.ofNanos(now - begin));
                return;
            }
            if (!told && (now - begin >= SILENCE.toNanos() || now >= end)) {
                told = true;
                tell(left);
            }
            if (now >= end || !pause()) {
                LOG.warn(
                        "Startup continues with branches still in doubt, which are resolved in the background."
                                + " A schema change of a table that they lock will wait for them, branches={}",
                        left.size());
                return;
            }
        }
    }

    private void tell(Set<BranchKey> which) {
        for (BlockingBranch branch : blocking.get()) {
            if (which.contains(branch.branch())) {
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

    private static boolean pause() {
        try {
            Thread.sleep(LOOK.toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Stops this recovery once the application has started; regular recovery takes over. */
    public synchronized void started() {
        end();
    }

    /** Whether branches held locks at the last check. */
    public boolean isHeld() {
        return !seen.isEmpty();
    }

    /** Stops this recovery. If the startup did not complete, logs the branches that may have blocked it. */
    @Override
    public synchronized void close() {
        if (!over) {
            for (BlockingBranch branch : seen) {
                LOG.error(
                        "Startup was aborted while a prepared branch of this service held its"
                                + " locks, transaction={}, branch={}, preparedAt={}, tables={}",
                        branch.branch().transaction(),
                        branch.branch().branch(),
                        branch.since(),
                        branch.tables());
            }
        }
        end();
    }

    private void end() {
        over = true;
        work.close();
        phaseTwo.close();
    }
}
