package dev.concordat.participant.internal.context;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Which local transactions Spring has begun on this thread and not ended: the innermost one is at work, the others are
 * suspended. One listener for each transaction manager.
 */
public final class LocalTransactions implements TransactionExecutionListener {

    private static final ThreadLocal<@Nullable Deque<Begun>> BEGUN = new ThreadLocal<>();

    private final BooleanSupplier takesPart;
    private final boolean queues;
    private final IndependentPackages independentPackages;

    /**
     * For one transaction manager.
     *
     * @param takesPart whether what it commits belongs to global transactions; asked at a rollback
     * @param queues whether work may be asked for long before its statement is sent, as with JPA
     */
    public LocalTransactions(BooleanSupplier takesPart, boolean queues) {
        this(takesPart, queues, IndependentPackages.DEFAULTS);
    }

    /** The same, with the packages whose transactions are never branches. */
    public LocalTransactions(BooleanSupplier takesPart, boolean queues, IndependentPackages independentPackages) {
        this.independentPackages = independentPackages;
        this.takesPart = takesPart;
        this.queues = queues;
    }

    /** A local transaction that Spring has begun. */
    public static final class Begun {

        private final LocalTransactions manager;
        private final TransactionExecution execution;
        private final @Nullable BranchScope scope;
        private final boolean independent;
        private final int standingBefore;
        private boolean ending;
        private boolean committing;

        private Begun(LocalTransactions manager, TransactionExecution execution, @Nullable BranchScope scope) {
            this.manager = manager;
            this.execution = execution;
            this.scope = scope;
            this.independent = stack().stream().anyMatch(this::isSuspended)
                    || (RequiresNew.isAskedIn(scope) && !isPartOfWhatIsThere())
                    || (scope != null && manager.independentPackages.begins(execution.getTransactionName()));
            this.standingBefore = scope == null ? 0 : scope.book().standing();
        }

        /**
         * A callback after the commit must begin a new one to write at all, and belongs to what was committed. What a call
         * begins with belongs to its caller's transaction, however the method is declared; what tells of a rollback does not.
         */
        private boolean isPartOfWhatIsThere() {
            List<Begun> ended = stack().stream().filter(this::isAfter).toList();
            return ended.isEmpty()
                    ? RequiresNew.isOfCall(scope)
                    : ended.stream().anyMatch(each -> each.committing);
        }

        /** By the time that its callbacks after the commit run, it is no longer in anybody's way. */
        private boolean isSuspended(Begun outer) {
            return outer.manager == manager && outer.scope == scope && !outer.ending && !outer.execution.isCompleted();
        }

        private boolean isAfter(Begun ended) {
            return ended.manager == manager && ended.scope == scope && ended.ending;
        }

        /**
         * Whether it was asked for as {@code REQUIRES_NEW} inside of the global transaction: it is known to be, or set another
         * one aside as it began. A transaction that code of the {@link IndependentPackages} began is independent too.
         */
        public boolean isIndependent() {
            return independent;
        }

        /** Whether it has not ended yet. */
        public boolean isActive() {
            return !execution.isCompleted();
        }

        private void hasCommitted() {
            if (scope != null && !independent && scope.book().misses()) {
                scope.book().succeeded(LocalWorks.current());
            }
        }

        /**
         * It may have come to no branch, as JPA sends its statements late, or none: its work is missing nevertheless. Where each
         * statement is sent at once, nothing is missing without one, unless a call stands that was made inside.
         */
        private void isRolledBack() {
            if (scope != null
                    && !independent
                    && (manager.queues || scope.book().standing() > standingBefore)
                    && manager.takesPart.getAsBoolean()) {
                scope.book().rolledBack(LocalWorks.current());
            }
        }
    }

    private static Deque<Begun> stack() {
        Deque<Begun> begun = BEGUN.get();
        return begun == null ? new ArrayDeque<>() : begun;
    }

    /** The one that this thread works in. */
    public static Optional<Begun> innermost() {
        Deque<Begun> begun = BEGUN.get();
        if (begun == null) {
            return Optional.empty();
        }
        // Whoever ends without telling (a manager that throws on its way) must not stay.
        while (!begun.isEmpty() && !begun.getLast().isActive()) {
            begun.removeLast();
        }
        return Optional.ofNullable(begun.peekLast());
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        // A savepoint is no transaction of its own.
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

    /** Empty for a savepoint. */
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
