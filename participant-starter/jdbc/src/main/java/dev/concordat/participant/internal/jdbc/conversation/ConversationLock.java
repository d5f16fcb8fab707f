package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import dev.concordat.participant.internal.jdbc.lockwait.DeadlockVictims;
import dev.concordat.participant.internal.transaction.branch.Conversation;
import dev.concordat.participant.internal.transaction.branch.Conversation.Call;
import dev.concordat.participant.internal.transaction.branch.Conversation.EntryResult;
import dev.concordat.participant.internal.transaction.branch.Conversation.VoteAction;
import dev.concordat.participant.internal.transaction.branch.EnclosingCalls;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

/** Gives one call or unit of work at a time access to a held transaction, by the rules of {@link Conversation}. Thread-safe. */
final class ConversationLock {

    private final BranchTransaction transaction;

    /** Guards the fields below; held only briefly. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final Conversation conversation = new Conversation();
    private final IdentityHashMap<BranchScope, CallEnlistment> enlistments = new IdentityHashMap<>();
    private final Deque<HeldWork> activeWork = new ArrayDeque<>();
    private final Set<BranchId> writingCalls = new HashSet<>();
    private final EnclosingCalls withWritingCall = new EnclosingCalls();
    private int nestedCommitCount;
    private volatile HeldState state = new HeldState.Open();

    ConversationLock(BranchTransaction transaction) {
        this.transaction = transaction;
    }

    boolean hasEnded() {
        return state instanceof HeldState.Ended;
    }

    boolean isRestartable() {
        return state instanceof HeldState.Abandoned;
    }

    boolean isStopped() {
        return state instanceof HeldState.Stopped;
    }

    void checkOpen() {
        if (hasEnded()) {
            throw refusal();
        }
    }

    BranchRefusedException refusal() {
        return locked(() -> refusal(String.valueOf(conversation.endReason())));
    }

    BranchRefusedException refusal(String reason) {
        if (state instanceof HeldState.Deadlocked deadlocked) {
            DeadlockVictims.markCurrentScope(transaction.key().transaction(), deadlocked.cycle());
        }
        if (isStopped()) {
            return BranchRefusedException.overloaded(transaction.key().transaction(), HeldState.Stopped.REASON, null);
        }
        return new BranchRefusedException(
                transaction.key().transaction(),
                "the local transaction that branch " + transaction.key().branch() + " holds open cannot continue: "
                        + reason);
    }

    /** Waits until the work has access. {@code factory} makes the enlistment of a call that has none yet. */
    CallEnlistment acquire(HeldWork work, Function<Call, CallEnlistment> factory) {
        BranchScope scope = work.scope();
        Call call = callOf(scope);
        return locked(() -> {
            while (true) {
                checkOpen();
                CallEnlistment enlistment = enlistments.get(scope);
                if (enlistment == null && tryEnter(call)) {
                    enlistment = factory.apply(call);
                    enlistments.put(scope, enlistment);
                    scope.enlistments().add(enlistment);
                    activeWork.addLast(work);
                    return enlistment;
                }
                if (enlistment != null && conversation.isInnermost(call) && mayNest(work)) {
                    activeWork.addLast(work);
                    return enlistment;
                }
                await(work);
            }
        });
    }

    private boolean tryEnter(Call call) {
        EntryResult entry = conversation.enter(call);
        if (entry instanceof EntryResult.Refused refused) {
            throw refusal(refused.reason());
        }
        return entry instanceof EntryResult.Entered;
    }

    /** Units of work of the same call run sequentially, unless the new one was started inside the open one. */
    private boolean mayNest(HeldWork work) {
        HeldWork last = activeWork.peekLast();
        return last == null || !last.scope().equals(work.scope()) || last.enclosesCurrentThread();
    }

    @SuppressWarnings("WaitNotInLoop") // the callers loop
    private void await(HeldWork work) {
        Duration remaining = work.scope().timeLeft();
        try {
            if (remaining.isZero() || !changed.await(remaining.toNanos(), TimeUnit.NANOSECONDS)) {
                throw refusal("another call was using it until the transaction timed out");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw refusal("this thread was interrupted while it waited for another call that was using it");
        }
    }

    void awaitAccess(HeldWork work) {
        lock.lock();
        try {
            checkOpen();
            while (!hasAccess(work)) {
                HeldWork last = activeWork.peekLast();
                if (last != null && !last.equals(work) && last.isOnCurrentThread()) {
                    throw refusal("two local transactions of one thread are interleaved in it, and the"
                            + " first would wait for the second forever; end the second one first");
                }
                await(work);
                checkOpen();
            }
        } finally {
            lock.unlock();
        }
    }

    boolean hasAccess(HeldWork work) {
        return locked(() -> work.equals(activeWork.peekLast()) && conversation.isInnermost(callOf(work.scope())));
    }

    private static Call callOf(BranchScope scope) {
        return new Call(scope.branches().ownBranch().orElse(null));
    }

    /** Returns the number of nested calls and nested units of work that have succeeded. */
    int nestedCommitCount() {
        return locked(() -> nestedCommitCount);
    }

    /** Ends the work's access. Nested work that is kept is counted before the enclosing work can roll back. */
    void release(HeldWork work, boolean kept) {
        update(() -> {
            activeWork.remove(work);
            if (kept && !activeWork.isEmpty()) {
                nestedCommitCount++;
            }
        });
    }

    /** Whether other work of the same call is open. */
    boolean isNested(HeldWork work) {
        return locked(() -> activeWork.stream()
                .anyMatch(other -> !other.equals(work) && other.scope().equals(work.scope())));
    }

    /** Whether an active call or unit of work began at this savepoint. Requires exclusive use of the connection. */
    boolean usesSavepoint(String name) {
        return locked(() -> activeWork.stream().anyMatch(work -> name.equals(work.savepoint()))
                || enlistments.values().stream().anyMatch(call -> name.equals(call.savepoint())));
    }

    boolean hasActiveWork(CallEnlistment enlistment) {
        return locked(() -> activeWork.stream().anyMatch(work -> work.scope().equals(enlistment.scope())));
    }

    /** Records that the scope has sent a statement that seems to write. */
    void recordWrite(BranchScope scope) {
        scope.branches()
                .ownBranch()
                .ifPresent(call -> locked(() -> {
                    withWritingCall.addFor(call);
                    return writingCalls.add(call);
                }));
    }

    /** Whether the outgoing call has led to a call back that wrote here. */
    boolean wasWrittenDuring(BranchId call) {
        return locked(() -> writingCalls.contains(call) || withWritingCall.contains(call));
    }

    boolean hasIncomingCalls() {
        return locked(conversation::hasIncomingCalls);
    }

    void markSavepoint(Call call) {
        update(() -> conversation.markSavepoint(call));
    }

    long receipts() {
        return locked(conversation::receipts);
    }

    VoteAction requestVote() {
        return locked(() -> {
            VoteAction action = conversation.requestVote();
            if (!hasEnded()) {
                state = HeldState.Voted.INSTANCE;
            }
            changed.signalAll();
            return action;
        });
    }

    /** Records that a call has returned, and whether its work is kept. */
    void leave(CallEnlistment enlistment, boolean keepWork) {
        long receipt = keepWork ? enlistment.drawReceipt() : 0;
        update(() -> {
            enlistments.remove(enlistment.scope());
            if (conversation.isActive(enlistment.call())) {
                conversation.leave(enlistment.call(), keepWork);
                conversation.addReceipt(receipt);
            }
            if (keepWork && enlistment.call().branchId() != null) {
                nestedCommitCount++;
            }
        });
    }

    void recordVote(Vote vote) {
        update(() -> conversation.recordVote(vote));
    }

    /** Refuses all further work; returns true if the caller must roll back the transaction. */
    boolean end(HeldState.Ended end) {
        return locked(() -> {
            boolean wasOpen = conversation.end(end.reason());
            if (wasOpen) {
                state = end;
            }
            changed.signalAll();
            return wasOpen;
        });
    }

    private <T> T locked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    private void update(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
