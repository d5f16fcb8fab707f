package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.branch.SlotClaims;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The claims on one database server, and who waits for a slot there. By a lock and not by a monitor: until Java 24 a virtual
 * thread that waits in a monitor keeps its carrier, and phase two, which frees the slots, would find none. Thread-safe.
 */
final class ServerSlots {

    private final SlotClaims claims;
    private final int mostWaiting;
    private final Runnable shortage;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** Not those in the queue of the condition: whenever they look around, they are not in it. With the lock held. */
    private int waiting;

    /** At most {@code mostWaiting} wait at once; {@code shortage} is told whenever somebody does. */
    ServerSlots(SlotClaims claims, int mostWaiting, Runnable shortage) {
        this.claims = claims;
        this.mostWaiting = mostWaiting;
        this.shortage = shortage;
    }

    boolean isWaitedFor() {
        lock.lock();
        try {
            return waiting > 0;
        } finally {
            lock.unlock();
        }
    }

    /** What is known now. */
    <T> T ask(Function<SlotClaims, T> question) {
        lock.lock();
        try {
            return question.apply(claims);
        } finally {
            lock.unlock();
        }
    }

    /** Something has happened; whoever waits looks whether it helps. */
    void tell(Consumer<SlotClaims> news) {
        lock.lock();
        try {
            news.accept(claims);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until a branch may begin.
     *
     * @param before how many branches its transaction has already
     * @param then what to do at that moment, before anybody else may
     * @return false if none may within that time, too many wait already, or the thread was interrupted
     */
    boolean await(int before, Duration longest, Consumer<SlotClaims> then) {
        lock.lock();
        try {
            if (!claims.mayBegin(before) && (longest.isZero() || waiting >= mostWaiting || !waited(before, longest))) {
                return false;
            }
            then.accept(claims);
            return true;
        } finally {
            lock.unlock();
        }
    }

    private boolean waited(int before, Duration longest) {
        waiting++;
        try {
            long left = longest.toNanos();
            while (!claims.mayBegin(before)) {
                if (left <= 0) {
                    return false;
                }
                shortage.run();
                left = changed.awaitNanos(left);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            waiting--;
        }
    }
}
