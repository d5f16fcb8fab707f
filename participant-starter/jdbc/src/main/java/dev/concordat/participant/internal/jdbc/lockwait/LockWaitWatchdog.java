package dev.concordat.participant.internal.jdbc.lockwait;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import dev.concordat.protocol.DeadlockView;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/**
 * Watchdog that reports the lock waits of branches, and ends the victims of deadlocks. On PostgreSQL it also cancels a
 * statement that exceeds the lock timeout, or waits for a prepared branch of the same transaction, which no deadlock
 * detection sees. A session setting for that timeout would cost a round trip, be undone by a rollback to a savepoint, and
 * stay on the pooled connection. A single thread runs only while branches are active, and queries the server only about
 * slow statements. Thread-safe.
 */
public final class LockWaitWatchdog {

    private static final Logger LOG = LoggerFactory.getLogger(LockWaitWatchdog.class);
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration SLOW_THRESHOLD = Duration.ofMillis(250);
    private static final int IDLE_TICKS = 100;

    private final LockViews views;
    private final Runnable onTick;
    private final Set<StatementWait> branches;
    private final ThreadFactory threads;
    private volatile boolean running;
    private volatile @Nullable WaitReports reports;
    private boolean failureLogged;

    /** {@code onTick} runs on the watchdog thread at each tick, and must not block. */
    public LockWaitWatchdog(LockViews views, Runnable onTick) {
        this(views, onTick, ConcurrentHashMap.newKeySet(), DaemonThreads.named("concordat-branch-watch"));
    }

    LockWaitWatchdog(LockViews views, Runnable onTick, Set<StatementWait> branches, ThreadFactory threads) {
        this.views = views;
        this.onTick = onTick;
        this.branches = branches;
        this.threads = threads;
    }

    /** Reports waits for deadlock detection from now on. Only the first call for a server process has an effect. */
    public void reportTo(WaitReporter reporter, String server) {
        WaitReports current = reports;
        if (current == null || !current.server().equals(server)) {
            reports = new WaitReports(reporter.open(), server, this::endVictim);
        }
    }

    public void add(StatementWait branch) {
        branches.add(branch);
        if (!running) {
            start();
        }
    }

    public void remove(StatementWait branch) {
        branches.remove(branch);
        // No cancellation may reach the session once it does other work.
        branch.afterStatement();
    }

    private synchronized void start() {
        if (!running) {
            running = true;
            threads.newThread(this::watch).start();
        }
    }

    private void watch() {
        int idle = 0;
        while (idle < IDLE_TICKS || !stopIfIdle()) {
            LockSupport.parkNanos(TICK.toNanos());
            idle = branches.isEmpty() ? idle + 1 : 0;
            try {
                checkWaits();
                onTick.run();
                failureLogged = false;
            } catch (Throwable e) {
                // Survive any failure: without the watchdog, branches would wait forever.
                logFailureOnce(e);
            }
        }
    }

    private void logFailureOnce(Throwable e) {
        if (!failureLogged) {
            LOG.warn("Could not check the lock waits of branches, retrying", e);
        }
        failureLogged = true;
    }

    /** Marks the watchdog as stopped if no branch is active; returns whether the calling thread may exit. */
    public synchronized boolean stopIfIdle() {
        // The order matters: a branch that is added concurrently either restarts the watchdog or is seen here.
        running = false;
        if (!branches.isEmpty()) {
            running = true;
        }
        return !running;
    }

    private void checkWaits() throws SQLException {
        WaitReports currentReports = reports;
        boolean isReporting = currentReports != null && currentReports.isReady();
        List<SlowStatement> slow = branches.stream()
                .map(branch -> new SlowStatement(branch, branch.stamp()))
                .filter(statement -> statement.branch().isSlow(SLOW_THRESHOLD))
                .toList();
        Optional<LockViews.Observation> observed = slow.isEmpty()
                ? Optional.of(LockViews.Observation.NONE)
                : views.observe(slow.stream().map(SlowStatement::branch).toList(), isReporting);
        if (observed.isEmpty()) {
            return;
        }
        for (SlowStatement statement : slow) {
            evaluate(statement, observed.get());
        }
        if (currentReports != null && isReporting) {
            currentReports.send(
                    slow,
                    observed.get(),
                    branches.stream()
                            .filter(branch -> branch.isOlderThan(SLOW_THRESHOLD))
                            .toList());
        }
    }

    /**
     * Cancels the victim's statements before its other branches release their locks. A branch whose statement is canceled
     * is rolled back by its own thread, or else after the next report.
     */
    private void endVictim(DeadlockView deadlock, List<SlowStatement> slow) {
        Set<StatementWait> remaining = branches.stream()
                .filter(branch -> branch.key().transaction().value().equals(deadlock.victim()))
                .collect(Collectors.toCollection(HashSet::new));
        for (SlowStatement statement : slow) {
            if (statement.branch().stamp() == statement.stamp() && remaining.remove(statement.branch())) {
                cancelQuietly(statement, new StatementWait.CancelReason.Deadlock(deadlock.cycle()));
            }
        }
        remaining.forEach(branch -> branch.onVictim(deadlock.cycle()));
    }

    private void cancelQuietly(SlowStatement statement, StatementWait.CancelReason reason) {
        try {
            cancel(statement, reason);
        } catch (SQLException | DataAccessException e) {
            LOG.warn(
                    "Could not cancel the statement of a deadlock's victim, transaction={}",
                    statement.branch().key().transaction(),
                    e);
        }
    }

    /** A statement that has run for a while, with the stamp that identifies it. */
    record SlowStatement(StatementWait branch, long stamp) {}

    private void evaluate(SlowStatement statement, LockViews.Observation observed) throws SQLException {
        for (LockViews.Wait wait : observed.waits()) {
            if (wait.backend() == statement.branch().backend()) {
                statement
                        .branch()
                        .recordWait(
                                wait.lockDescription()
                                        + holderOf(wait, observed)
                                                .map(holder -> ", held by " + holder)
                                                .orElse(""),
                                statement.stamp());
                StatementWait.CancelReason reason = cancelReason(statement.branch(), wait);
                if (reason != null) {
                    cancel(statement, reason);
                    return;
                }
            }
        }
    }

    /** Names a transaction if it is prepared or open at this instance, and otherwise its session. */
    private Optional<String> holderOf(LockViews.Wait wait, LockViews.Observation observed) {
        return Optional.ofNullable(wait.holder())
                .flatMap(Gid::branchOf)
                .map(key -> "transaction " + key.transaction())
                .or(() -> observed.blockingSessions().getOrDefault(wait.backend(), List.of()).stream()
                        .findFirst()
                        .map(session -> branches.stream()
                                .filter(branch -> branch.backend() == session)
                                .findFirst()
                                .map(branch -> "transaction " + branch.key().transaction())
                                .orElse("database session " + session)));
    }

    private static StatementWait.@Nullable CancelReason cancelReason(StatementWait branch, LockViews.Wait wait) {
        Optional<BranchKey> holder = Optional.ofNullable(wait.holder()).flatMap(Gid::branchOf);
        if (holder.isPresent() && holder.get().transaction().equals(branch.key().transaction())) {
            return new StatementWait.CancelReason.OwnBranch(holder.get(), wait.lockDescription());
        }
        Duration lockTimeout = branch.lockTimeout();
        boolean timedOut = wait.waited().isZero()
                ? branch.isSlow(lockTimeout)
                : wait.waited().compareTo(lockTimeout) >= 0;
        return !lockTimeout.isZero() && timedOut
                ? new StatementWait.CancelReason.TimedOut(lockTimeout, wait.lockDescription(), wait.holder())
                : null;
    }

    private void cancel(SlowStatement statement, StatementWait.CancelReason reason) throws SQLException {
        LOG.warn(
                "Canceling a statement that is blocked on a lock, transaction={}, branch={}, reason={}",
                statement.branch().key().transaction(),
                statement.branch().key().branch(),
                reason);
        statement.branch().cancel(reason, statement.stamp(), views);
    }
}
