package dev.concordat.participant.internal.transaction.guard;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.participant.internal.detection.RunningTask;
import dev.concordat.participant.internal.detection.TaskDeclaration;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.OpenScopes;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.protocol.AbortHeader;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import org.jspecify.annotations.Nullable;

/** Fails consistent reads. A failure is recorded in the scope, so it reaches the initiator even if the application catches it. */
public final class SnapshotGuard {

    private SnapshotGuard() {}

    /** Returns the scope of this thread's consistent read, if any. Rejects a thread that was started in one without its context. */
    public static Optional<BranchScope> currentRead() {
        ThreadBinding.strayThreadOrigin().ifPresent(SnapshotGuard::rejectStrayThread);
        failSubmittersOfTask();
        return BranchScope.current().filter(scope -> scope.snapshot().isPresent());
    }

    /** Rejects the work of this thread if {@code origin}, the scope in which it was started, is a consistent read. */
    public static void rejectStrayThread(BranchScope origin) {
        if (origin.snapshot().isPresent()) {
            throw reject(
                    origin,
                    "thread '" + Thread.currentThread().getName() + "' has no transaction context, so it would read"
                            + " outside the snapshot. Use GlobalTransactionContext.wrap(...) or an executor bean");
        }
    }

    /** Fails the reads that may have submitted this thread's task to the common pool without their context. The task continues. */
    public static void failSubmittersOfTask() {
        if (ForkJoinPool.commonPool().equals(ForkJoinTask.getPool()) && !ThreadBinding.hasContext()) {
            failSubmitters();
        }
    }

    /** Fails the reads that are executing the class which declares this thread's task. */
    static void failSubmitters() {
        TaskDeclaration task = OpenScopes.isAnyReading() ? RunningTask.inspect().declaration() : null;
        if (task == null) {
            return;
        }
        AbortCause cause = new AbortCause(
                AbortHeader.NOT_IN_SNAPSHOT,
                "a task of " + task.className()
                        + " in the common pool or another pool has no transaction context, so it read current data."
                        + " Submit the task with GlobalTransactionContext.wrap(...), or with outside(...) if it is not part of the read");
        OpenScopes.submittersOf(
                        task.anywhereInClass(), scope -> scope.snapshot().isPresent())
                .forEach(scope -> scope.branches().setGlobalRollbackOnly(cause));
    }

    /** Rejects a statement or call that comes after the end of the read or its timeout. */
    public static void requireOpen(BranchScope scope) {
        if (scope.timeLeft().isZero()) {
            throw unavailable(scope, "the read has timed out. Raise the timeout of its method", null);
        }
        if (scope.branches().isSealed()) {
            throw reject(scope, "the snapshot is released. Wait for work on other threads before the method returns");
        }
    }

    /** Records a failure that a retry would repeat, and returns the exception to throw. */
    public static BranchRefusedException reject(BranchScope scope, String detail) {
        return fail(scope, new AbortCause(AbortHeader.NOT_IN_SNAPSHOT, detail), null);
    }

    /** Records a failure after which a new read may succeed, and returns the exception to throw. */
    public static BranchRefusedException unavailable(BranchScope scope, String detail, @Nullable Throwable cause) {
        return fail(scope, new AbortCause(AbortHeader.SNAPSHOT_UNAVAILABLE, detail), cause);
    }

    /** Records a failure of either kind, and returns the exception to throw. */
    public static BranchRefusedException fail(BranchScope scope, AbortCause failure, @Nullable Throwable cause) {
        scope.branches().setGlobalRollbackOnly(failure);
        return failure.reason().equals(AbortHeader.SNAPSHOT_UNAVAILABLE)
                ? new SnapshotUnavailableException(failure.detail(), cause)
                : new BranchRefusedException(scope.transaction(), failure.detail(), cause);
    }
}
