package dev.concordat.participant.internal.feature.listeners;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CallbackThreads;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.LocalTransactions.LocalTransaction;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Refuses new callbacks while too many are waiting, so that none has to be dropped after its commit. Thread-safe. */
public final class CallbackAdmission {

    private static final int MAX_WAITING = 10_000;

    private final CallbackThreads threads;
    private final IntSupplier waitingTransactions;
    private final IntSupplier waitingSagaBranches;

    public CallbackAdmission(
            CallbackThreads threads, IntSupplier waitingTransactions, IntSupplier waitingSagaBranches) {
        this.threads = threads;
        this.waitingTransactions = waitingTransactions;
        this.waitingSagaBranches = waitingSagaBranches;
    }

    /** Throws an overload, and makes the scope rollback-only because the application may swallow that. */
    void requireRoom(BranchScope scope) {
        String overload = findOverload(scope);
        if (overload != null) {
            scope.branches().setRollbackOnly(AbortCode.BRANCH_REFUSED, overload);
            throw BranchRefusedException.overloaded(scope.transaction(), overload, null);
        }
    }

    /** Like {@link #requireRoom}, if the synchronizations of this thread's local transaction have to wait for the outcome. */
    void requireRoomForLocalCommit(BranchScope scope) {
        if (findOverload(scope) != null
                && !scope.isReadOnly()
                && LocalTransactions.innermost()
                        .filter(LocalTransaction::isIndependent)
                        .isEmpty()
                && DeferredCallbacks.hasCandidates()) {
            requireRoom(scope);
        }
    }

    private @Nullable String findOverload(BranchScope scope) {
        if (threads.isFull()) {
            return "this instance accepts no further after-commit listener, because concordat.callbacks.queue is full. Make"
                    + " the listeners faster, or raise concordat.callbacks.threads";
        }
        IntSupplier waiting = scope.rules().listenersFollowOutcome() ? waitingTransactions : waitingSagaBranches;
        return waiting.getAsInt() < MAX_WAITING
                ? null
                : "this instance accepts no further after-commit listener, because " + MAX_WAITING
                        + " are waiting for their outcome. Check that this service reaches the coordinators with the role"
                        + " participant. In a long saga, use a confirm handler instead";
    }
}
