package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.context.WaitReporter;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watchdog that cancels a branch's statement if it exceeds the lock timeout, or waits for a lock of a prepared branch
 * of the same transaction, which no deadlock detection sees. The timeout is enforced from outside because a session
 * setting would cost a round trip, be undone by a rollback to a savepoint, and stay on the pooled connection. A single
 * thread runs only while branches are active, and queries the server only about slow statements. Thread-safe.
 */
final class BranchWatch {

    private static final Logger LOG = LoggerFactory.getLogger(BranchWatch.class);
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration SLOW = Duration.ofMillis(250);
    private static final int IDLE_TICKS = 100;

    private final LockInspector looks;
    private final Runnable nowAndThen;
    private final Set<StatementWait> branches;
    private final ThreadFactory threads;
    private volatile boolean running;
    private volatile @Nullable WaitReports reports;
    private boolean complained;

    /** {@code nowAndThen} runs on the watchdog thread at each tick, and must not block. */
    BranchWatch(LockInspector looks, Runnable nowAndThen) {
        this(looks, nowAndThen, ConcurrentHashMap.newKeySet(), task -> new Thread(task, "concordat-branch-watch"));
    }

    BranchWatch(LockInspector looks, Runnable nowAndThen, Set<StatementWait> branches, ThreadFactory threads) {
        this.looks = looks;
        this.nowAndThen = nowAndThen;
        this.branches = branches;
        this.threads = threads;
    }

    /** Reports waits for deadlock detection from now on. Only the first call for a server process has an effect. */
    void reportTo(WaitReporter reporter, DatabaseIdentity database) {
        WaitReports present = reports;
        if (present == null || !present.database().equals(database)) {
            reports = new WaitReports(reporter.open(), database, looks, this::cutQuietly);
        }
    }

    void add(StatementWait branch) {
        branches.add(branch);
        if (!running) {
            start();
        }
    }

    void remove(StatementWait branch) {
        branches.remove(branch);
    }

    private synchronized void start() {
        if (!running) {
            running = true;
            Thread thread = threads.newThread(this::watch);
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void watch() {
        int idle = 0;
        while (idle < IDLE_TICKS || !endIfIdle()) {
            LockSupport.parkNanos(TICK.toNanos());
            idle = branches.isEmpty() ? idle + 1 : 0;
            try {
                look();
                nowAndThen.run();
                complained = false;
            } catch (Throwable e) {
                // Survive any failure: without the watchdog, branches would wait forever.
                complain(e);
            }
        }
    }

    private void complain(Throwable e) {
        if (!complained) {
            LOG.warn("Could not check the lock waits of branches, retrying", e);
        }
        complained = true;
    }

    /** Marks the watchdog as stopped if no branch is active; returns whether the calling thread may exit. */
    synchronized boolean endIfIdle() {
        // The order matters: a branch that is added concurrently either restarts the watchdog or is seen here.
        running = false;
        if (!branches.isEmpty()) {
            running = true;
        }
        return !running;
    }

    private void look() throws SQLException {
        WaitReports due = reports;
        boolean isReporting = due != null && due.isReady();
        List<Slow> slow = branches.stream()
                .map(branch -> new Slow(branch, branch.stamp()))
                .filter(found -> found.branch().isSlow(SLOW))
                .toList();
        List<LockInspector.Wait> waits = slow.isEmpty()
                ? List.of()
                : looks.waits(
                        slow.stream().map(found -> found.branch().backend()).toList());
        for (Slow found : slow) {
            judge(found, waits);
        }
        if (due != null && isReporting) {
            due.send(
                    slow,
                    waits,
                    branches.stream().filter(branch -> branch.isOlderThan(SLOW)).toList());
        }
    }

    private void cutQuietly(Slow found, StatementWait.Cut why) {
        try {
            cut(found, why);
        } catch (SQLException e) {
            LOG.warn(
                    "Could not cancel the statement of a deadlock's victim, transaction={}",
                    found.branch().key().transaction(),
                    e);
        }
    }

    /** A statement that has run for a while, with the stamp that identifies it. */
    record Slow(StatementWait branch, long stamp) {}

    private void judge(Slow found, List<LockInspector.Wait> waits) throws SQLException {
        for (LockInspector.Wait wait : waits) {
            if (wait.backend() == found.branch().backend()) {
                StatementWait.Cut why = why(found.branch(), wait);
                if (why != null) {
                    cut(found, why);
                    return;
                }
            }
        }
    }

    private static StatementWait.@Nullable Cut why(StatementWait branch, LockInspector.Wait wait) {
        Optional<BranchKey> holder = Optional.ofNullable(wait.holder()).flatMap(Gid::branchOf);
        if (holder.isPresent() && holder.get().transaction().equals(branch.key().transaction())) {
            return new StatementWait.Cut.OwnBranch(holder.get(), wait.what());
        }
        Duration bound = branch.bound();
        boolean late =
                wait.waited().isZero() ? branch.isSlow(bound) : wait.waited().compareTo(bound) >= 0;
        return !bound.isZero() && late ? new StatementWait.Cut.TooLong(bound, wait.what(), wait.holder()) : null;
    }

    private void cut(Slow found, StatementWait.Cut why) throws SQLException {
        LOG.warn(
                "Canceling a statement that is blocked on a lock, transaction={}, branch={}, reason={}",
                found.branch().key().transaction(),
                found.branch().key().branch(),
                why);
        if (!found.branch().cut(why, found.stamp())) {
            looks.cancel(found.branch().backend());
        }
    }
}
