package dev.concordat.participant.internal.context;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;

/**
 * Tracks the local transactions that Spring has begun on the current thread and not yet completed. The innermost one is
 * active, and the others are suspended. Each transaction manager has its own listener.
 */
public final class LocalTransactions implements TransactionExecutionListener {

    private static final ThreadLocal<@Nullable Deque<Begun>> BEGUN = new ThreadLocal<>();

    private final BooleanSupplier takesPart;
    private final boolean queues;
    private final IndependentPackages independentPackages;

    /**
     * Creates the listener for one transaction manager.
     *
     * @param takesPart whether the manager's transactions participate in global transactions; evaluated at a rollback
     * @param queues whether the manager may send statements long after the application requested the work, as JPA does
     */
    public LocalTransactions(BooleanSupplier takesPart, boolean queues) {
        this(takesPart, queues, IndependentPackages.DEFAULTS);
    }

    /** Creates the listener for one transaction manager, with the packages whose transactions are never branches. */
    public LocalTransactions(BooleanSupplier takesPart, boolean queues, IndependentPackages independentPackages) {
        this.independentPackages = independentPackages;
        this.takesPart = takesPart;
        this.queues = queues;
    }

    /** A write that must follow all others of a local transaction. */
    public interface LastWrite {

        /** Called after the flush and the synchronizations' callbacks, right before the commit. An exception rolls back. */
        void write();

        /** Called when the local transaction has ended, whether or not {@link #write} ran. A failed commit counts as false. */
        void completed(boolean committed);
    }

    /** A local transaction that Spring has begun. */
    public static final class Begun {

        private final LocalTransactions manager;
        private final TransactionExecution execution;
        private final @Nullable BranchScope scope;
        private final boolean tccTry = TccCalls.isBeginningTry();
        private final boolean independent;
        private final int standingBefore;
        private boolean ending;
        private boolean committing;
        private final List<LastWrite> lastWrites = new ArrayList<>(0);

        private Begun(LocalTransactions manager, TransactionExecution execution, @Nullable BranchScope scope) {
            this.manager = manager;
            this.execution = execution;
            this.scope = scope;
            this.independent = tccTry
                    || stack().stream().anyMatch(this::isSuspended)
                    || (RequiresNew.isAskedIn(scope) && !isPartOfWhatIsThere())
                    || (scope != null && manager.independentPackages.begins(execution.getTransactionName()));
            this.standingBefore = scope == null ? 0 : scope.branches().standing();
        }

        /**
         * Returns whether a {@code REQUIRES_NEW} transaction nevertheless belongs to the global transaction. An
         * after-commit callback needs a new transaction to write at all, and belongs to the committed work. The first
         * transaction of an incoming call belongs to the caller's transaction, however the method is declared. One that
         * an after-rollback callback begins does not.
         */
        private boolean isPartOfWhatIsThere() {
            List<Begun> ended = stack().stream().filter(this::isAfter).toList();
            return ended.isEmpty()
                    ? RequiresNew.isOfCall(scope)
                    : ended.stream().anyMatch(each -> each.committing);
        }

        /** A transaction that is already running its completion callbacks does not count as suspended. */
        private boolean isSuspended(Begun outer) {
            return outer.manager == manager && outer.scope == scope && !outer.ending && !outer.execution.isCompleted();
        }

        private boolean isAfter(Begun ended) {
            return ended.manager == manager && ended.scope == scope && ended.ending;
        }

        /**
         * Returns whether this transaction commits independently of the global one. It does if it was requested as
         * {@code REQUIRES_NEW} inside the global transaction, which is either reported by {@link RequiresNew} or
         * inferred because it suspended another transaction. A transaction that code of the {@link IndependentPackages}
         * began is independent too.
         */
        public boolean isIndependent() {
            return independent;
        }

        /** Whether it is the try of a TCC branch, which commits immediately although it belongs to the global transaction. */
        public boolean isTccTry() {
            return tccTry;
        }

        /** Whether it has not ended yet. */
        public boolean isActive() {
            return !execution.isCompleted();
        }

        /** Whether its commit or rollback has started, so that it accepts no more work. */
        public boolean isEnding() {
            return ending;
        }

        /** Returns Spring's status of this transaction. */
        public TransactionExecution execution() {
            return execution;
        }

        /** Whether it began inside that global transaction. */
        public boolean beganIn(BranchScope global) {
            return global.equals(scope);
        }

        /** Adds a write to the end of this transaction. */
        public void writeLast(LastWrite write) {
            lastWrites.add(write);
        }

        private void runLastWrites() {
            if (!lastWrites.isEmpty() && execution instanceof TransactionStatus status) {
                status.flush();
            }
            lastWrites.forEach(LastWrite::write);
        }

        private void hasCommitted() {
            lastWrites.forEach(write -> write.completed(true));
            if (scope != null && !independent && scope.branches().misses()) {
                scope.branches().succeeded(LocalWorks.current());
            }
        }

        /**
         * Records the rollback as missing work. JPA sends its statements late or not at all, so work can be missing
         * although no branch was opened. If statements are sent immediately, work is missing only if a branch or a call
         * was recorded during this transaction.
         */
        private void isRolledBack() {
            lastWrites.forEach(write -> write.completed(false));
            if (scope != null
                    && !independent
                    && (manager.queues || scope.branches().standing() > standingBefore)
                    && manager.takesPart.getAsBoolean()) {
                scope.branches().rolledBack(LocalWorks.current());
            }
        }
    }

    private static Deque<Begun> stack() {
        Deque<Begun> begun = BEGUN.get();
        return begun == null ? new ArrayDeque<>() : begun;
    }

    /** Returns the current thread's active local transaction, if any. */
    public static Optional<Begun> innermost() {
        Deque<Begun> begun = BEGUN.get();
        if (begun == null) {
            return Optional.empty();
        }
        // Drop transactions that completed without an event, which happens if their manager throws.
        while (!begun.isEmpty() && !begun.getLast().isActive()) {
            begun.removeLast();
        }
        return Optional.ofNullable(begun.peekLast());
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        // A savepoint is not a separate transaction.
        if (!transaction.isNewTransaction() || transaction.isNested()) {
            return;
        }
        Optional<Begun> unused = innermost();
        Deque<Begun> begun = stack();
        begun.addLast(new Begun(this, transaction, BranchScope.current().orElse(null)));
        BEGUN.set(begun);
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        if (beginFailure != null) {
            Optional<Begun> unused = remove(transaction);
        }
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
        innermost().filter(begun -> begun.execution.equals(transaction)).ifPresent(Begun::runLastWrites);
        ending(transaction, true);
    }

    @Override
    public void beforeRollback(TransactionExecution transaction) {
        ending(transaction, false);
    }

    private static void ending(TransactionExecution transaction, boolean committing) {
        stack().stream().filter(each -> each.execution.equals(transaction)).forEach(each -> {
            each.ending = true;
            each.committing = committing;
        });
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable commitFailure) {
        remove(transaction).ifPresent(commitFailure == null ? Begun::hasCommitted : Begun::isRolledBack);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable rollbackFailure) {
        remove(transaction).ifPresent(Begun::isRolledBack);
    }

    /** Returns empty for a savepoint. */
    private static Optional<Begun> remove(TransactionExecution transaction) {
        Deque<Begun> begun = stack();
        Optional<Begun> ended = begun.stream()
                .filter(each -> each.execution.equals(transaction))
                .findFirst();
        ended.ifPresent(begun::remove);
        if (begun.isEmpty()) {
            BEGUN.remove();
        }
        return ended;
    }
}
