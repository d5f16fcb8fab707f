package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchAnswer;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Conversation;
import dev.concordat.participant.internal.branch.Conversation.Admission;
import dev.concordat.participant.internal.branch.Conversation.Asked;
import dev.concordat.participant.internal.branch.Conversation.Worker;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.HeldEnlistment;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database transaction that stays open, with its connection, between the calls of a global transaction. Calls take
 * turns by the rules of {@link Conversation}. Each unit of work except the first begins with a savepoint. Thread-safe.
 */
final class HeldTransaction {

    private static final Logger LOG = LoggerFactory.getLogger(HeldTransaction.class);

    private final HeldTransactions all;
    private final BranchTransaction transaction;
    private final HeldConnection line;
    private final long since = System.nanoTime();
    private final long deadline;

    /** Guards the fields below; held only briefly. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final Conversation conversation = new Conversation();
    private final IdentityHashMap<BranchScope, HeldStay> stays = new IdentityHashMap<>();
    private final Deque<HeldWork> works = new ArrayDeque<>();
    private final List<BranchKey> deferred = new ArrayList<>();
    private volatile boolean begun;
    private int savepoints;

    /** The savepoint at which the current read-only work began. Accessed with exclusive use of the connection. */
    private @Nullable String readingSince;

    private int keptInside;
    private volatile boolean over;

    /** Set if the transaction ended without losing any work, so the next call may begin a new one. */
    private volatile boolean forgotten;

    /** Serializes requests for the vote. */
    private final ReentrantLock voting = new ReentrantLock();

    private volatile @Nullable Future<?> timer;

    HeldTransaction(HeldTransactions all, BranchTransaction transaction, HeldConnection line, Duration timeLeft) {
        this.all = all;
        this.transaction = transaction;
        this.line = line;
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
            throw refused("the session settings of this work (schema " + expected.schema() + ", "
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
        return over;
    }

    boolean isForgotten() {
        return forgotten;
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
        if (over) {
            throw refused();
        }
    }

    BranchRefusedException refused() {
        lock.lock();
        try {
            return refused(String.valueOf(conversation.over()));
        } finally {
            lock.unlock();
        }
    }

    private BranchRefusedException refused(String reason) {
        return new BranchRefusedException(
                key().transaction(),
                "the local transaction that branch " + key().branch() + " holds open cannot continue: " + reason,
                null);
    }

    /** The enlistment of one call in the held transaction. */
    private final class HeldStay implements HeldEnlistment {

        private final BranchScope scope;
        private final Worker worker;
        private final int deferredBefore;
        private boolean marked;
        private @Nullable String savepoint;

        private HeldStay(BranchScope scope, Worker worker, int deferredBefore) {
            this.scope = scope;
            this.worker = worker;
            this.deferredBefore = deferredBefore;
        }

        @Override
        public void end(End how) {
            leave(this, how);
        }

        @Override
        public Voted vote() {
            leave(this, End.KEPT);
            BranchAnswer answer = HeldTransaction.this.vote();
            return new Voted(key().branch(), (Vote) answer.result(), answer.detail());
        }
    }

    /** Waits for the work's turn and begins it. The turn lasts until {@link #keep} or {@link #undo}. */
    void begin(HeldWork work) throws SQLException {
        HeldStay stay = take(work);
        String savepoint = null;
        try {
            takeLine(work);
            try {
                if (begun) {
                    savepoint = "concordat_" + ++savepoints;
                    line.execute(writable() + "savepoint " + savepoint
                            + (work.onlyReads() ? "; set transaction read only" : ""));
                    readingSince = work.onlyReads() ? savepoint : null;
                } else {
                    line.execute("set local application_name = '" + all.mark(key()) + "'");
                    begun = true;
                }
            } finally {
                leaveLine();
            }
        } catch (SQLException | RuntimeException e) {
            end("it could not be started: " + e.getMessage());
            throw e;
        }
        if (!stay.marked) {
            stay.marked = true;
            stay.savepoint = savepoint;
        }
        work.begun(savepoint, keptInside());
    }

    /**
     * Returns SQL that ends read-only mode. The mode lasts as long as the preceding savepoint, which can be recreated
     * because nothing was written since. Work nested in read-only work may write, and afterwards so may the enclosing
     * work.
     */
    private String writable() {
        return readingSince == null ? "" : "release savepoint " + readingSince + "; savepoint " + readingSince + "; ";
    }

    private HeldStay take(HeldWork work) {
        BranchScope scope = work.scope();
        Worker worker = workerOf(scope);
        lock.lock();
        try {
            while (true) {
                checkOpen();
                HeldStay stay = stays.get(scope);
                if (stay == null && enters(worker)) {
                    stay = new HeldStay(scope, worker, deferred.size());
                    stays.put(scope, stay);
                    scope.stays(stay);
                    works.addLast(work);
                    return stay;
                }
                if (stay != null && conversation.isInnermost(worker) && mayNest(work)) {
                    works.addLast(work);
                    return stay;
                }
                await(work);
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean enters(Worker worker) {
        Admission admission = conversation.enter(worker);
        if (admission instanceof Admission.Refused refused) {
            throw refused(refused.reason());
        }
        return admission instanceof Admission.Entered;
    }

    /** Units of work of the same call run sequentially, unless the new one was started inside the open one. */
    private boolean mayNest(HeldWork work) {
        HeldWork last = works.peekLast();
        return last == null || !last.scope().equals(work.scope()) || last.contains();
    }

    @SuppressWarnings("WaitNotInLoop") // the callers loop
    private void await(HeldWork work) {
        Duration left = work.scope().timeLeft();
        try {
            if (left.isZero() || !changed.await(left.toNanos(), TimeUnit.NANOSECONDS)) {
                throw refused("another call was using it until the transaction timed out");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw refused("this thread was interrupted while it waited for another call that was using it");
        }
    }

    /**
     * Waits until no nested call is active in this work, and then for exclusive use of the connection. A nested call
     * also blocks between two of its local transactions, because it may still be undone together with all later work.
     */
    void takeLine(HeldWork work) {
        while (true) {
            awaitTurn(work);
            line.take();
            if (over) {
                line.leave();
                throw refused();
            }
            // A nested call that entered before the connection was free sets its savepoint next, and this statement
            // would come after that savepoint.
            if (hasTurn(work)) {
                return;
            }
            line.leave();
        }
    }

    private void awaitTurn(HeldWork work) {
        lock.lock();
        try {
            checkOpen();
            while (!hasTurn(work)) {
                HeldWork last = works.peekLast();
                if (last != null && !last.equals(work) && last.isOfThisThread()) {
                    throw refused("two local transactions of one thread are interleaved in it, and the"
                            + " first would wait for the second forever; end the second one first");
                }
                await(work);
                checkOpen();
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean hasTurn(HeldWork work) {
        lock.lock();
        try {
            return work.equals(works.peekLast()) && conversation.isInnermost(workerOf(work.scope()));
        } finally {
            lock.unlock();
        }
    }

    private static Worker workerOf(BranchScope scope) {
        return new Worker(scope.book().own().orElse(null));
    }

    boolean hasLine() {
        return line.isTaken();
    }

    void leaveLine() {
        line.leave();
    }

    /** Returns the number of nested calls and nested units of work that have succeeded. */
    int keptInside() {
        lock.lock();
        try {
            return keptInside;
        } finally {
            lock.unlock();
        }
    }

    /** Completes the work successfully and keeps its changes in the held transaction. */
    void keep(HeldWork work) throws SQLException {
        takeLine(work);
        try {
            if (transaction.isGone()) {
                work.setRollbackOnly();
                end("it was ended by SQL");
                throw refused();
            }
            if (transaction.driver().state() == DriverView.State.FAILED) {
                undoTo(work.savepoint());
                throw new SQLException(
                        "A statement of this local transaction had failed, so it was rolled back",
                        SqlStates.IN_FAILED_TRANSACTION);
            }
            if (readingSince != null) {
                line.execute(writable());
                readingSince = null;
            }
        } finally {
            leaveLine();
            ended(work);
        }
        countInside();
    }

    /** Counts kept work if it is nested, because the enclosing work assumes that its changes remain. */
    private void countInside() {
        lock.lock();
        try {
            if (!works.isEmpty()) {
                keptInside++;
            }
        } finally {
            lock.unlock();
        }
    }

    /** Rolls back the work and keeps all earlier changes. */
    void undo(HeldWork work) throws SQLException {
        takeLine(work);
        try {
            undoTo(work.savepoint());
        } finally {
            leaveLine();
            ended(work);
        }
    }

    /** Rolls back to the savepoint. If the work cannot be undone separately, rolls back the whole transaction. */
    private void undoTo(@Nullable String savepoint) throws SQLException {
        if (savepoint == null) {
            end("the work that began it was rolled back", keptInside() == 0);
            return;
        }
        try {
            // The savepoint is kept: a failed call rolls back to where its first unit of work began.
            line.execute("rollback to savepoint " + savepoint);
            readingSince = null;
        } catch (SQLException e) {
            end("work in it could not be undone: " + e.getMessage());
            throw e;
        }
    }

    private void ended(HeldWork work) {
        lock.lock();
        try {
            works.remove(work);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Defers the work's after-commit callbacks until the global outcome is known. */
    void defer(HeldWork work) {
        BranchKey name = new BranchKey(key().transaction(), work.name());
        all.callbacks().defer(name);
        lock.lock();
        try {
            deferred.add(name);
        } finally {
            lock.unlock();
        }
    }

    private void leave(HeldStay stay, HeldEnlistment.End how) {
        boolean keeps = how == HeldEnlistment.End.KEPT;
        if (how == HeldEnlistment.End.ABORTED) {
            end("the global transaction is rollback-only");
        } else if (isAtWork(stay)) {
            end("a call returned while its local transaction was still open");
        } else if (!keeps && !over) {
            undoStay(stay);
        }
        lock.lock();
        try {
            stays.remove(stay.scope);
            if (conversation.isInside(stay.worker)) {
                conversation.leave(stay.worker, keeps);
            }
            if (keeps && stay.worker.call() != null) {
                keptInside++;
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private boolean isAtWork(HeldStay stay) {
        lock.lock();
        try {
            return works.stream().anyMatch(work -> work.scope().equals(stay.scope));
        } finally {
            lock.unlock();
        }
    }

    private void undoStay(HeldStay stay) {
        line.take();
        try {
            if (!over && stay.marked) {
                undoTo(stay.savepoint);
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
        lock.lock();
        try {
            List<BranchKey> tail = deferred.subList(Math.min(stay.deferredBefore, deferred.size()), deferred.size());
            undone = List.copyOf(tail);
            tail.clear();
        } finally {
            lock.unlock();
        }
        undone.forEach(name -> all.callbacks().fire(name, false));
    }

    /** Returns the vote, which is the same for every request. */
    BranchAnswer vote() {
        voting.lock();
        try {
            Asked asked = ask();
            if (asked instanceof Asked.Voted before) {
                return new BranchAnswer(before.vote(), null);
            }
            BranchAnswer answer = carryOut(asked);
            Vote vote = (Vote) answer.result();
            lock.lock();
            try {
                conversation.voted(vote);
            } finally {
                lock.unlock();
            }
            all.isOver(this, vote, deferred(), "it has voted already");
            return answer;
        } finally {
            voting.unlock();
        }
    }

    private BranchAnswer carryOut(Asked asked) {
        if (asked instanceof Asked.RollBack refusal) {
            line.rollBack();
            return new BranchAnswer(Vote.REFUSED, refusal.reason());
        }
        if (asked instanceof Asked.Prepare) {
            return prepare();
        }
        throw new IllegalStateException("nothing to be carried out: " + asked);
    }

    private Asked ask() {
        lock.lock();
        try {
            Asked asked = conversation.ask();
            over = true;
            changed.signalAll();
            return asked;
        } finally {
            lock.unlock();
        }
    }

    private BranchAnswer prepare() {
        line.take();
        try {
            BranchTransaction.Ended ended = transaction.end(line.connection(), timeLeft());
            line.giveBack();
            return new BranchAnswer(
                    ended.vote(), ended.vote() == Vote.REFUSED ? "it could not be prepared: " + ended.problem() : null);
        } finally {
            line.leave();
        }
    }

    /** Rolls back the transaction unless its vote has been requested. Any active work in it fails. */
    void end(String reason) {
        end(reason, !begun);
    }

    private void end(String reason, boolean nothingIsLost) {
        boolean first;
        lock.lock();
        try {
            first = conversation.end(reason);
            forgotten |= first && nothingIsLost;
            over = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        if (first) {
            line.rollBack();
            all.isOver(this, null, deferred(), forgotten ? null : reason);
        }
    }

    private List<BranchKey> deferred() {
        lock.lock();
        try {
            return List.copyOf(deferred);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public String toString() {
        TransactionId id = key().transaction();
        return "branch " + key().branch() + " of " + id;
    }
}
