package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Conversation.Asked;
import dev.concordat.participant.internal.context.HeldEnlistment;
import dev.concordat.participant.internal.resource.OrderResult;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database transaction that stays open, with its connection, between the calls of a global transaction. Calls take
 * turns by {@link HeldTurns}. Each unit of work except the first begins with a savepoint. Thread-safe.
 */
final class HeldTransaction {

    private static final Logger LOG = LoggerFactory.getLogger(HeldTransaction.class);

    private final HeldTransactions all;
    private final BranchTransaction transaction;
    private final HeldConnection line;
    private final long since = System.nanoTime();
    private final long deadline;

    private final HeldTurns turns;
    private final HeldSavepoints savepoints;

    /** The units of work whose callbacks wait for the outcome. Guarded by itself. */
    private final List<BranchKey> deferred = new ArrayList<>();

    /** Serializes requests for the vote. */
    private final ReentrantLock voting = new ReentrantLock();

    private volatile @Nullable Future<?> timer;

    HeldTransaction(HeldTransactions all, BranchTransaction transaction, HeldConnection line, Duration timeLeft) {
        this.all = all;
        this.transaction = transaction;
        this.line = line;
        this.turns = new HeldTurns(transaction);
        this.savepoints = new HeldSavepoints(transaction, line);
        this.deadline = System.nanoTime() + timeLeft.toNanos();
    }

    BranchTransaction transaction() {
        return transaction;
    }

    BranchKey key() {
        return transaction.key();
    }

    Connection connection() {
        return line.connection();
    }

    String instance() {
        return all.instance();
    }

    /** Rejects work that expects a session state other than that of the held connection. */
    void checkSession(SessionState expected) {
        if (!line.suits(expected)) {
            throw turns.refused("the session settings of this work (schema " + expected.schema() + ", "
                    + (expected.touched() ? "SET by SQL, " : "") + "first call: "
                    + line.session().schema()
                    + ") differ from those of the call that began it. Use SET LOCAL in"
                    + " each local transaction, or use prepare = ON_RETURN");
        }
    }

    void sessionIsTouched() {
        line.sessionIsTouched();
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - since);
    }

    Duration timeLeft() {
        return Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
    }

    boolean isOver() {
        return turns.isOver();
    }

    boolean isForgotten() {
        return turns.isForgotten();
    }

    /** Sets the scheduled task that ends the transaction at its timeout. */
    void timedBy(Future<?> ending) {
        timer = ending;
    }

    void cancelTimer() {
        Future<?> ending = timer;
        if (ending != null) {
            ending.cancel(false);
        }
    }

    void checkOpen() {
        turns.checkOpen();
    }

    BranchRefusedException refused() {
        return turns.refused();
    }

    /** Waits for the work's turn and begins it. The turn lasts until {@link #keep} or {@link #undo}. */
    void begin(HeldWork work) throws SQLException {
        HeldStay stay = turns.take(
                work,
                worker -> new HeldStay(this, work.scope(), worker, deferred().size()));
        String savepoint;
        try {
            takeLine(work);
            try {
                savepoint = savepoints.begin(HeldTransactions.marked(instance()), work.onlyReads());
            } finally {
                leaveLine();
            }
        } catch (SQLException | RuntimeException e) {
            end("it could not be started: " + e.getMessage());
            throw e;
        }
        stay.begun(savepoint);
        work.begun(savepoint, keptInside());
    }

    /**
     * Waits until no nested call is active in this work, and then for exclusive use of the connection. A nested call
     * also blocks between two of its local transactions, because it may still be undone together with all later work.
     */
    void takeLine(HeldWork work) {
        while (true) {
            turns.awaitTurn(work);
            line.take();
            if (turns.isOver()) {
                line.leave();
                throw refused();
            }
            // A nested call that entered before the connection was free sets its savepoint next, and this statement
            // would come after that savepoint.
            if (turns.hasTurn(work)) {
                return;
            }
            line.leave();
        }
    }

    boolean hasLine() {
        return line.isTaken();
    }

    void leaveLine() {
        line.leave();
    }

    /** Returns the number of nested calls and nested units of work that have succeeded. */
    int keptInside() {
        return turns.keptInside();
    }

    /** Completes the work successfully and keeps its changes in the held transaction. */
    void keep(HeldWork work) throws SQLException {
        takeLine(work);
        try {
            if (transaction.work().isGone()) {
                work.setRollbackOnly();
                end("it was ended by SQL");
                throw refused();
            }
            Optional<SQLException> failure = transaction.work().failure();
            if (failure.isPresent()) {
                undoTo(work.savepoint());
                throw failure.get();
            }
            savepoints.keep();
        } finally {
            leaveLine();
            turns.ended(work);
        }
        turns.countInside();
    }

    /** Rolls back the work and keeps all earlier changes. */
    void undo(HeldWork work) throws SQLException {
        takeLine(work);
        try {
            undoTo(work.savepoint());
        } finally {
            leaveLine();
            turns.ended(work);
        }
    }

    /** Rolls back to the savepoint. If the work cannot be undone separately, rolls back the whole transaction. */
    private void undoTo(@Nullable String savepoint) throws SQLException {
        if (savepoint == null) {
            end("the work that began it was rolled back", keptInside() == 0);
            return;
        }
        try {
            savepoints.undoTo(savepoint);
        } catch (SQLException e) {
            end("work in it could not be undone: " + e.getMessage());
            throw e;
        }
    }

    /** Defers the work's after-commit callbacks until the global outcome is known. */
    void defer(HeldWork work) {
        BranchKey name = key().withBranch(work.name());
        all.callbacks().defer(name);
        synchronized (deferred) {
            deferred.add(name);
        }
    }

    void leave(HeldStay stay, HeldEnlistment.End how) {
        boolean keeps = how == HeldEnlistment.End.KEPT;
        if (how == HeldEnlistment.End.ABORTED) {
            end("the global transaction is rollback-only");
        } else if (turns.isAtWork(stay)) {
            end("a call returned while its local transaction was still open");
        } else if (!keeps && !turns.isOver()) {
            undoStay(stay);
        }
        turns.leave(stay, keeps);
    }

    private void undoStay(HeldStay stay) {
        line.take();
        try {
            if (!turns.isOver() && stay.hasBegun()) {
                undoTo(stay.savepoint());
            }
        } catch (SQLException e) {
            LOG.debug(
                    "Could not undo work in a held transaction, transaction={}, branch={}",
                    key().transaction(),
                    key().branch(),
                    e);
        } finally {
            line.leave();
        }
        List<BranchKey> undone;
        synchronized (deferred) {
            List<BranchKey> tail = deferred.subList(Math.min(stay.deferredBefore(), deferred.size()), deferred.size());
            undone = List.copyOf(tail);
            tail.clear();
        }
        undone.forEach(name -> all.callbacks().fire(name, false));
    }

    /** Returns the vote, which is the same for every request. */
    OrderResult vote() {
        voting.lock();
        try {
            Asked asked = turns.ask();
            if (asked instanceof Asked.Voted before) {
                return new OrderResult(before.vote(), null);
            }
            OrderResult answer = carryOut(asked);
            Vote vote = (Vote) answer.result();
            turns.voted(vote);
            all.isOver(this, vote, deferred(), "it has voted already");
            return answer;
        } finally {
            voting.unlock();
        }
    }

    private OrderResult carryOut(Asked asked) {
        if (asked instanceof Asked.RollBack refusal) {
            line.rollBack();
            return new OrderResult(Vote.REFUSED, refusal.reason());
        }
        if (asked instanceof Asked.Prepare) {
            return prepare();
        }
        throw new IllegalStateException("nothing to be carried out: " + asked);
    }

    private OrderResult prepare() {
        line.take();
        try {
            BranchEnding.Ended ended = transaction.end(line.connection(), timeLeft());
            line.giveBack();
            return new OrderResult(
                    ended.vote(), ended.vote() == Vote.REFUSED ? "it could not be prepared: " + ended.problem() : null);
        } finally {
            line.leave();
        }
    }

    /** Rolls back the transaction unless its vote has been requested. Any active work in it fails. */
    void end(String reason) {
        end(reason, !savepoints.isBegun());
    }

    private void end(String reason, boolean nothingIsLost) {
        if (turns.end(reason, nothingIsLost)) {
            line.rollBack();
            all.isOver(this, null, deferred(), turns.isForgotten() ? null : reason);
        }
    }

    private List<BranchKey> deferred() {
        synchronized (deferred) {
            return List.copyOf(deferred);
        }
    }

    @Override
    public String toString() {
        TransactionId id = key().transaction();
        return "branch " + key().branch() + " of " + id;
    }
}
