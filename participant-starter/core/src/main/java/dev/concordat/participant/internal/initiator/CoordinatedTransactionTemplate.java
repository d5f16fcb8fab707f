package dev.concordat.participant.internal.initiator;

import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.client.CoordinatorClient;
import dev.concordat.participant.internal.cluster.Clusters;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.OnePhaseCommit;
import dev.concordat.participant.internal.context.RunningTasks;
import dev.concordat.participant.internal.context.SagaContext;
import dev.concordat.participant.internal.context.ScopePolicy;
import dev.concordat.participant.internal.context.TransactionLocks;
import dev.concordat.participant.internal.guard.ContextlessWork;
import dev.concordat.participant.internal.guard.Guards;
import dev.concordat.participant.internal.saga.Sagas;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;

/** The {@link GlobalTransactionTemplate} implementation that completes transactions through the coordinators. */
public final class CoordinatedTransactionTemplate implements GlobalTransactionTemplate, DisposableBean {

    private final Initiator initiator;
    private final LocalTransactionSuspender suspender;
    private volatile TransactionLocks locks = TransactionLocks.UNAVAILABLE;
    private volatile OnePhaseCommits onePhase = OnePhaseCommits.disabled();
    private volatile ScopePolicy policy = ScopePolicy.DEFAULT;
    private volatile ContextlessWork contextless = ContextlessWork.lenient();
    private volatile SnapshotReader snapshots;
    private volatile @Nullable KeyedTransactions keyedTransactions;

    /** Creates a template; {@code managers} are used to suspend the service's local transactions. */
    public CoordinatedTransactionTemplate(
            CoordinatorClient coordinators,
            InitiatorSettings settings,
            Supplier<List<PlatformTransactionManager>> managers) {
        this(Clusters.of(coordinators), settings, managers, new IncompleteCommits(), () -> OwnBranches.NONE);
    }

    /**
     * Creates a template that also reports commits that participants confirm late, and commits the service's own
     * branches directly.
     */
    public CoordinatedTransactionTemplate(
            Clusters clusters,
            InitiatorSettings settings,
            Supplier<List<PlatformTransactionManager>> managers,
            IncompleteCommits incomplete,
            Supplier<OwnBranches> ownBranches) {
        this.initiator = new Initiator(clusters, settings, incomplete, ownBranches);
        this.snapshots = new SnapshotReader(clusters, settings.timeout(), () -> null);
        this.suspender = new LocalTransactionSuspender(managers);
    }

    /** Sets how work that may leave a transaction is handled, and returns this template. */
    public CoordinatedTransactionTemplate withPolicy(ScopePolicy settings, ContextlessWork guard) {
        policy = settings;
        contextless = guard;
        return this;
    }

    /** Sets the reader of snapshots, and returns this template. */
    public CoordinatedTransactionTemplate withSnapshots(SnapshotReader reader) {
        snapshots = reader;
        return this;
    }

    /** Sets where transactions acquire their locks, and returns this template. */
    public CoordinatedTransactionTemplate withLocks(TransactionLocks source) {
        locks = source;
        initiator.setLocks(source);
        return this;
    }

    /** Sets whether and how transactions commit in one phase, and returns this template. */
    public CoordinatedTransactionTemplate withOnePhase(OnePhaseCommits commits) {
        onePhase = commits;
        return this;
    }

    /** Sets what runs the transactions that have an idempotency key, and returns this template. */
    public CoordinatedTransactionTemplate withKeys(@Nullable KeyedTransactions runner) {
        keyedTransactions = runner;
        return this;
    }

    /** Makes a last attempt to deliver the aborts that no coordinator has confirmed. */
    @Override
    public void destroy() {
        initiator.close();
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> T execute(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback) throws E {
        SnapshotReader.validate(options);
        boolean active = BranchScope.current().isPresent();
        requireTransactionForLocks(options, active);
        Sagas.validate(options);
        KeyedTransactions.requireOwnTransaction(options, active);
        return switch (options.propagation()) {
            case REQUIRED -> active ? join(options, callback) : beginUnlessStray(options, callback);
            case REQUIRES_NEW ->
                runSuspended(
                        () -> begin(options, callback, RunningTasks.source().isSubmitted()));
            case SUPPORTS -> active ? join(options, callback) : callback.execute(null);
            case MANDATORY -> {
                if (!active) {
                    throw new IllegalTransactionStateException("No global transaction is active, but the propagation is"
                            + " MANDATORY. Call this method inside a global transaction");
                }
                yield join(options, callback);
            }
            case NOT_SUPPORTED -> active ? runSuspended(() -> runWithoutTransaction(callback)) : callback.execute(null);
            case NEVER -> {
                if (active) {
                    throw new IllegalTransactionStateException("A global transaction is active, but the propagation is"
                            + " NEVER. Call this method outside of global transactions");
                }
                yield callback.execute(null);
            }
        };
    }

    private static void requireTransactionForLocks(GlobalTransactionOptions options, boolean active) {
        boolean nonTransactional =
                switch (options.propagation()) {
                    case REQUIRED, REQUIRES_NEW, MANDATORY -> false;
                    case SUPPORTS -> !active;
                    case NOT_SUPPORTED, NEVER -> true;
                };
        if (nonTransactional && !options.locks().isEmpty()) {
            throw new IllegalTransactionStateException("The locks " + options.locks()
                    + " need a global transaction, but the propagation " + options.propagation()
                    + " runs this work without one. Use REQUIRED, or a timed lock from DistributedLocks");
        }
    }

    /** A thread that was started in a transaction without its context must not begin another one by mistake. */
    private <T extends @Nullable Object, E extends Throwable> T beginUnlessStray(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback) throws E {
        return begin(options, callback, contextless.checkBegin());
    }

    private <T extends @Nullable Object, E extends Throwable> GlobalTransactionCallback<T, E> withPolicy(
            GlobalTransactionCallback<T, E> callback, boolean inSubmittedTask) {
        return transaction -> {
            BranchScope.current().ifPresent(scope -> scope.setPolicy(policy, inSubmittedTask));
            return callback.execute(transaction);
        };
    }

    /** Work that runs while the current global and local transactions are suspended. */
    @FunctionalInterface
    private interface Work<T extends @Nullable Object, E extends Throwable> {
        T run() throws E;
    }

    private <T extends @Nullable Object, E extends Throwable> T runSuspended(Work<T, E> work) throws E {
        LocalTransactionSuspender.Suspended suspended = suspender.suspend();
        boolean succeeded = false;
        try {
            T result = work.run();
            succeeded = true;
            return result;
        } finally {
            suspended.resume(succeeded);
        }
    }

    private <T extends @Nullable Object, E extends Throwable> T begin(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback, boolean inSubmittedTask)
            throws E {
        if (!options.snapshot().isEmpty()) {
            return snapshots.read(options, withPolicy(callback, inSubmittedTask));
        }
        if (options.idempotencyKey() == null) {
            return runNew(initiator.begin(options), options, withPolicy(callback, inSubmittedTask));
        }
        KeyedTransactions runner = keyedTransactions;
        if (runner == null) {
            throw new IllegalStateException(
                    "Idempotency keys are stored in the service's database. Configure a DataSource");
        }
        // The runner identifies the operation by the callback's class, so it must not be wrapped here.
        return runner.execute(options, callback, new KeyedTransactions.Steps<T, E>() {
            @Override
            public BranchScope begin() {
                return initiator.begin(options);
            }

            @Override
            public T run(BranchScope scope, GlobalTransactionCallback<T, E> work) throws E {
                return runNew(scope, options, withPolicy(work, inSubmittedTask));
            }
        });
    }

    private <T extends @Nullable Object, E extends Throwable> T runNew(
            BranchScope begun, GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback) throws E {
        BranchScope scope = initiator.beforeWork(begun, options);
        scope.locks().setProvider(locks);
        onePhase.onBegin(scope, options);
        try {
            return scope.completion().run(() -> run(scope, options, callback));
        } catch (Throwable thrown) {
            Deadlocks.throwIfVictim(scope, thrown);
            throw thrown;
        } finally {
            onePhase.onEnd(scope);
        }
    }

    private <T extends @Nullable Object, E extends Throwable> T run(
            BranchScope scope, GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback) throws E {
        T result;
        BranchScope.Binding binding = scope.bind();
        try {
            Guards.WRITES.lock(scope, options.locks(), options.lockWait());
            scope.saga().ifPresent(saga -> saga.setBeforeBody(false));
            result = callback.execute(GlobalTransactionContext.current().orElse(null));
        } catch (Throwable thrown) {
            // Unbind the scope first, because nothing that follows may join it.
            binding.close();
            Optional<OnePhaseCommit.Result> onePhaseResult = OnePhaseCommits.resultOf(scope);
            if (onePhaseResult.isPresent()) {
                PersistenceContextCleaner.clear();
                OnePhaseCommits.replaceFailure(onePhaseResult.get(), thrown);
            } else if (RollbackRules.isBeforeBody(scope, options)) {
                // A busy lock or an invalid argument must not undo the earlier requests, because this one can be
                // retried.
                scope.saga().ifPresent(SagaContext::requestSuspension);
                if (!initiator.suspendIfUnchanged(scope, thrown)) {
                    completeAfterException(thrown, scope, options);
                }
            } else if (RollbackRules.aborts(scope, options, thrown)) {
                PersistenceContextCleaner.clear();
                initiator.abortAfterFailure(scope, thrown);
            } else {
                completeAfterException(thrown, scope, options);
            }
            SelfConflictHint.explain(scope, thrown);
            throw thrown;
        }
        binding.close();
        complete(scope, options);
        return result;
    }

    /**
     * Completes after an exception that does not cause an abort. If the commit fails, the exception is added as
     * suppressed, because it may explain the missing work.
     */
    private void completeAfterException(Throwable thrown, BranchScope scope, GlobalTransactionOptions options) {
        try {
            complete(scope, options);
        } catch (GlobalTransactionException commitFailure) {
            commitFailure.addSuppressed(thrown);
            throw commitFailure;
        }
    }

    private void complete(BranchScope scope, GlobalTransactionOptions options) {
        try {
            initiator.complete(scope, options.awaitCompletion());
        } catch (RuntimeException | Error commitFailure) {
            PersistenceContextCleaner.clear();
            throw commitFailure;
        }
    }

    private static <T extends @Nullable Object, E extends Throwable> T join(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback) throws E {
        BranchScope scope = BranchScope.current().orElseThrow();
        scope.joinedTimeouts().enter(options.timeout());
        try {
            Guards.WRITES.lock(scope, options.locks(), options.lockWait());
            return callback.execute(GlobalTransactionContext.current().orElse(null));
        } catch (Throwable thrown) {
            if (RollbackRules.aborts(scope, options, thrown)) {
                scope.branches()
                        .setRollbackOnly(
                                "requested",
                                "joined work failed: " + thrown.getClass().getName());
            }
            throw thrown;
        } finally {
            scope.joinedTimeouts().exit(options.timeout());
        }
    }

    private static <T extends @Nullable Object, E extends Throwable> T runWithoutTransaction(
            GlobalTransactionCallback<T, E> callback) throws E {
        BranchScope.Binding binding = BranchScope.bindNone();
        try {
            return callback.execute(null);
        } finally {
            binding.close();
        }
    }
}
