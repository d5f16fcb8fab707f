package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.detection.IndependentPackages;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Tracks the local transactions that Spring has begun on the current thread and not yet completed. The innermost one is
 * active, and the others are suspended. Each transaction manager has its own listener.
 */
public final class LocalTransactions implements TransactionExecutionListener {

    /** An empty stack refers to no class of the application, so it may stay with its thread. */
    private static final ThreadLocal<Deque<LocalTransaction>> STACK =
            ThreadLocal.withInitial(() -> new ArrayDeque<>(2));

    private final BooleanSupplier participates;
    private final boolean defersStatements;
    private final IndependentPackages independentPackages;

    /**
     * Creates the listener for one transaction manager.
     *
     * @param participates whether the manager's transactions participate in global transactions; evaluated at a rollback
     * @param defersStatements whether the manager may send statements long after the application requested the work, as JPA does
     */
    public LocalTransactions(BooleanSupplier participates, boolean defersStatements) {
        this(participates, defersStatements, IndependentPackages.DEFAULTS);
    }

    /** Creates the listener for one transaction manager, with the packages whose transactions are never branches. */
    public LocalTransactions(
            BooleanSupplier participates, boolean defersStatements, IndependentPackages independentPackages) {
        this.independentPackages = independentPackages;
        this.participates = participates;
        this.defersStatements = defersStatements;
    }

    /** A write that must follow all others of a local transaction. */
    public interface LastWrite {

        /** Called after the flush and the synchronizations' callbacks, right before the commit. An exception rolls back. */
        void write();

        /** Called when the local transaction has ended, whether or not {@link #write} ran. A failed commit counts as false. */
        void onCompleted(boolean committed);
    }

    /** A local transaction that Spring has begun. */
    public static final class LocalTransaction {

        private final LocalTransactions manager;
        private final TransactionExecution execution;
        private final @Nullable BranchScope scope;
        private final boolean tccTry = TccCalls.isBeginningTry();
        /** Whether it is a try or belongs to an infrastructure library. */
        private final boolean infrastructure;

        private final RequiresNew.Treatment treatment;
        private final boolean independent;
        private final int initialWorkCount;
        private final RollbackObserver rollback = new RollbackObserver();
        private boolean beginning = true;
        private boolean completing;
        private boolean committing;
        private boolean connectionFailed;
        private boolean written;
        private Runnable afterCommittedWrite = () -> {};
        private final List<LastWrite> lastWrites = new ArrayList<>(0);
        private final Map<Class<?>, Object> attachments = new HashMap<>(4);

        private LocalTransaction(
                LocalTransactions manager, TransactionExecution execution, @Nullable BranchScope scope) {
            this.manager = manager;
            this.execution = execution;
            this.scope = scope;
            this.infrastructure = tccTry
                    || (scope != null && manager.independentPackages.ownsTransaction(execution.getTransactionName()));
            this.treatment = chooseTreatment();
            this.independent = treatment.independent();
            this.initialWorkCount = scope == null ? 0 : scope.branches().workCount();
        }

        /**
         * {@code REQUIRES_NEW} is either reported by {@link RequiresNew}, or inferred from a transaction that is suspended or is
         * rolling back. {@code REQUIRED} would have joined that one.
         */
        private RequiresNew.Treatment chooseTreatment() {
            boolean suspending = !stack().isEmpty() && stack().stream().anyMatch(this::suspends);
            if (scope == null
                    || infrastructure
                    || !(suspending || RequiresNew.isRequestedIn(scope) || followsRollback())) {
                return RequiresNew.Treatment.fixed(infrastructure || suspending);
            }
            List<LocalTransaction> ended =
                    stack().stream().filter(this::isInCallbackOf).toList();
            // An after-commit callback needs a new transaction to write at all, and belongs to the committed work.
            boolean independentByDefault = suspending
                    || (ended.isEmpty()
                            ? !RequiresNew.isIncomingCall(scope)
                            : ended.stream().noneMatch(local -> local.committing));
            boolean exempt = !ended.isEmpty()
                    || stack().stream().anyMatch(outer -> outer.infrastructure && outer.scope == scope);
            return exempt
                    ? RequiresNew.Treatment.fixed(
                            independentByDefault || scope.policy().requiresNew() == RequiresNew.Mode.INDEPENDENT)
                    : RequiresNew.treatmentIn(scope, independentByDefault);
        }

        /** A transaction that is already running its completion callbacks does not count as suspended. */
        private boolean suspends(LocalTransaction outer) {
            return outer.manager == manager
                    && outer.scope == scope
                    && !outer.completing
                    && !outer.execution.isCompleted();
        }

        private boolean followsRollback() {
            return !stack().isEmpty() && stack().stream().anyMatch(outer -> isInCallbackOf(outer) && !outer.committing);
        }

        private boolean isInCallbackOf(LocalTransaction ended) {
            return ended.manager == manager && ended.scope == scope && ended.completing;
        }

        public RequiresNew.Treatment treatment() {
            return treatment;
        }

        /** Whether it commits independently of the global transaction: as {@code REQUIRES_NEW}, or for {@link IndependentPackages}. */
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

        /** Whether its manager is still beginning it, so that a connection that is acquired now is the manager's. */
        public boolean isBeginning() {
            return beginning;
        }

        /** Whether its commit or rollback has started, so that it accepts no more work. */
        public boolean isCompleting() {
            return completing;
        }

        /** Returns Spring's status of this transaction. */
        public TransactionExecution execution() {
            return execution;
        }

        /** Whether it began inside that global transaction. */
        public boolean beganIn(BranchScope global) {
            return global.equals(scope);
        }

        /** Whether its work is undone if that global transaction aborts. */
        public boolean isPartOf(BranchScope global) {
            return beganIn(global) && !independent && manager.participates.getAsBoolean();
        }

        /** Returns the state that a higher layer keeps for this transaction, which it creates on first use. */
        public <T> T attachment(Class<T> type, Supplier<T> factory) {
            return type.cast(attachments.computeIfAbsent(type, any -> factory.get()));
        }

        /** Adds a write to the end of this transaction. */
        public void addLastWrite(LastWrite write) {
            lastWrites.add(write);
        }

        private void beforeCommit() {
            if (scope != null && !independent) {
                SynchronizationClassifier.rejectEarlyCommits();
            }
            if (!lastWrites.isEmpty() && execution instanceof TransactionStatus status) {
                status.flush();
            }
            lastWrites.forEach(LastWrite::write);
        }

        /** Records that a statement has changed rows. */
        public void markWritten() {
            written = true;
        }

        /** Runs the action if this transaction commits after {@link #markWritten}. */
        void afterCommittedWrite(Runnable action) {
            afterCommittedWrite = action;
        }

        void markConnectionFailed() {
            connectionFailed = true;
        }

        private void onBegin() {
            beginning = false;
            if (scope != null && TransactionSynchronizationManager.isSynchronizationActive()) {
                TransactionSynchronizationManager.registerSynchronization(rollback);
            }
        }

        /** No rollback follows, but the work is missing just the same. */
        private void onFailedBegin() {
            if (scope != null && !execution.isReadOnly() && !treatment.optional() && isPartOf(scope)) {
                scope.branches().local().recordRollback(LocalWorkResolver.ofFailedBegin(execution));
            }
        }

        private void onCommit() {
            lastWrites.forEach(write -> write.onCompleted(true));
            if (written) {
                afterCommittedWrite.run();
            }
            if (scope != null && !independent && scope.branches().local().hasMissingWork()) {
                scope.branches().local().recordCommit(LocalWorkResolver.current());
            }
        }

        /**
         * Records the rollback as missing work. JPA sends its statements late or not at all, so work can be missing
         * although no branch was opened. If statements are sent immediately, work is missing only if a branch or a call
         * was recorded during this transaction, or a statement had no connection.
         */
        private void onRollback() {
            lastWrites.forEach(write -> write.onCompleted(false));
            if (scope != null
                    && !independent
                    && !treatment.optional()
                    && (manager.defersStatements
                            || connectionFailed
                            || scope.branches().workCount() > initialWorkCount)
                    && manager.participates.getAsBoolean()) {
                scope.branches().local().recordRollback(LocalWorkResolver.current());
            }
        }
    }

    private static Deque<LocalTransaction> stack() {
        return STACK.get();
    }

    /** Returns the current thread's active local transaction, if any. */
    public static Optional<LocalTransaction> innermost() {
        Deque<LocalTransaction> transactions = stack();
        // Drop transactions that completed without an event, which happens if their manager throws.
        while (!transactions.isEmpty() && !transactions.getLast().isActive()) {
            transactions.removeLast();
        }
        return Optional.ofNullable(transactions.peekLast());
    }

    /** Visits the current thread's active and suspended local transactions that began outside global ones. */
    public static void forEachPlain(Consumer<LocalTransaction> action) {
        for (LocalTransaction local : stack()) {
            if (local.scope == null) {
                action.accept(local);
            }
        }
    }

    /** Returns the current thread's active local transaction, if it is part of the thread's global transaction. */
    public static Optional<LocalTransaction> currentBranch() {
        return BranchScope.current().flatMap(scope -> innermost().filter(local -> local.isPartOf(scope)));
    }

    /** Returns what happens to a write in the current thread's local transaction. */
    public static RequiresNew.Writes currentWrites() {
        return innermost()
                .filter(local -> !local.execution.isReadOnly() && local.scope == ThreadBinding.currentScope())
                .map(local -> local.treatment.writes())
                .orElse(RequiresNew.Writes.ALLOWED);
    }

    /** Returns the current thread's local transaction in this scope, unless it has several. */
    static Optional<LocalTransaction> onlyOneIn(BranchScope scope) {
        return innermost()
                .filter(inner -> stack().stream().allMatch(local -> local.beganIn(scope) == local.equals(inner)));
    }

    /** Returns the thread's only local transaction in this scope, if it has rolled back and is running its synchronizations. */
    public static Optional<LocalTransaction> rolledBackIn(BranchScope scope) {
        return isAfterRollback() ? onlyOneIn(scope) : Optional.empty();
    }

    /** Whether the thread runs the synchronizations of a local transaction that has rolled back inside a global one. */
    public static boolean isAfterRollback() {
        return innermost().filter(local -> local.rollback.hasRolledBack()).isPresent();
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        // A savepoint is not a separate transaction.
        if (!transaction.isNewTransaction() || transaction.isNested()) {
            return;
        }
        Optional<LocalTransaction> unused = innermost();
        stack().addLast(new LocalTransaction(
                this, transaction, BranchScope.current().orElse(null)));
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        if (beginFailure != null) {
            remove(transaction).ifPresent(LocalTransaction::onFailedBegin);
        } else {
            innermost().filter(local -> local.execution.equals(transaction)).ifPresent(LocalTransaction::onBegin);
        }
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
        innermost().filter(local -> local.execution.equals(transaction)).ifPresent(LocalTransaction::beforeCommit);
        markCompleting(transaction, true);
    }

    @Override
    public void beforeRollback(TransactionExecution transaction) {
        markCompleting(transaction, false);
    }

    private static void markCompleting(TransactionExecution transaction, boolean committing) {
        find(transaction).ifPresent(local -> {
            local.completing = true;
            local.committing = committing;
        });
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable commitFailure) {
        remove(transaction)
                .ifPresent(commitFailure == null ? LocalTransaction::onCommit : LocalTransaction::onRollback);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable rollbackFailure) {
        remove(transaction).ifPresent(LocalTransaction::onRollback);
    }

    private static Optional<LocalTransaction> find(TransactionExecution transaction) {
        for (LocalTransaction local : stack()) {
            if (local.execution.equals(transaction)) {
                return Optional.of(local);
            }
        }
        return Optional.empty();
    }

    /** Returns empty for a savepoint. */
    private static Optional<LocalTransaction> remove(TransactionExecution transaction) {
        Optional<LocalTransaction> ended = find(transaction);
        ended.ifPresent(stack()::remove);
        return ended;
    }
}
