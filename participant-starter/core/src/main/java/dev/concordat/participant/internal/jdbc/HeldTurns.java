package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.branch.Conversation;
import dev.concordat.participant.internal.branch.Conversation.Admission;
import dev.concordat.participant.internal.branch.Conversation.Asked;
import dev.concordat.participant.internal.branch.Conversation.Worker;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/** Lets the calls and units of work of a held transaction take turns, by the rules of {@link Conversation}. Thread-safe. */
final class HeldTurns {

    private final BranchTransaction transaction;

    /** Guards the fields below; held only briefly. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final Conversation conversation = new Conversation();
    private final IdentityHashMap<BranchScope, HeldStay> stays = new IdentityHashMap<>();
    private final Deque<HeldWork> works = new ArrayDeque<>();
    private int keptInside;
    private volatile boolean over;

    /** Set if the transaction ended without losing any work, so the next call may begin a new one. */
    private volatile boolean forgotten;

    HeldTurns(BranchTransaction transaction) {
        this.transaction = transaction;
    }

    boolean isOver() {
        return over;
    }

    boolean isForgotten() {
        return forgotten;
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

    BranchRefusedException refused(String reason) {
        return new BranchRefusedException(
                transaction.key().transaction(),
                "the local transaction that branch " + transaction.key().branch() + " holds open cannot continue: "
                        + reason,
                null);
    }

    /** Waits for the turn of the work. {@code create} makes the enlistment of a call that has none yet. */
    HeldStay take(HeldWork work, Function<Worker, HeldStay> create) {
        BranchScope scope = work.scope();
        Worker worker = workerOf(scope);
        lock.lock();
        try {
            while (true) {
                checkOpen();
                HeldStay stay = stays.get(scope);
                if (stay == null && enters(worker)) {
                    stay = create.apply(worker);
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

    void awaitTurn(HeldWork work) {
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

    boolean hasTurn(HeldWork work) {
        lock.lock();
        try {
            return work.equals(works.peekLast()) && conversation.isInnermost(workerOf(work.scope()));
        } finally {
            lock.unlock();
        }
    }

    private static Worker workerOf(BranchScope scope) {
        return new Worker(scope.branches().own().orElse(null));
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

    /** Counts kept work if it is nested, because the enclosing work assumes that its changes remain. */
    void countInside() {
        lock.lock();
        try {
            if (!works.isEmpty()) {
                keptInside++;
            }
        } finally {
            lock.unlock();
        }
    }

    void ended(HeldWork work) {
        lock.lock();
        try {
            works.remove(work);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    boolean isAtWork(HeldStay stay) {
        lock.lock();
        try {
            return works.stream().anyMatch(work -> work.scope().equals(stay.scope()));
        } finally {
            lock.unlock();
        }
    }

    Asked ask() {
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

    /** Records that a call has returned, and whether its work is kept. */
    void leave(HeldStay stay, boolean keeps) {
        lock.lock();
        try {
            stays.remove(stay.scope());
            if (conversation.isInside(stay.worker())) {
                conversation.leave(stay.worker(), keeps);
            }
            if (keeps && stay.worker().call() != null) {
                keptInside++;
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    void voted(Vote vote) {
        lock.lock();
        try {
            conversation.voted(vote);
        } finally {
            lock.unlock();
        }
    }

    /** Refuses all further work; returns true if the caller must roll back the transaction. */
    boolean end(String reason, boolean nothingIsLost) {
        lock.lock();
        try {
            boolean first = conversation.end(reason);
            forgotten |= first && nothingIsLost;
            over = true;
            changed.signalAll();
            return first;
        } finally {
            lock.unlock();
        }
    }
}
