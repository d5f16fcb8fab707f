package dev.concordat.participant.internal.initiator;

import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.client.CoordinatorClient;
import dev.concordat.participant.internal.cluster.Clusters;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.TransactionLocks;
import dev.concordat.participant.internal.guard.Guards;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;

/** The {@link GlobalTransactionTemplate} implementation that completes transactions through the coordinators. */
public final class CoordinatedTransactionTemplate implements GlobalTransactionTemplate, DisposableBean {

    private final Initiator initiator;
    private final LocalSuspension locals;
    private volatile TransactionLocks locks = TransactionLocks.UNAVAILABLE;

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
        this.locals = new LocalSuspension(managers);
    }

    /** Sets where transactions acquire their locks, and returns this template. */
    public CoordinatedTransactionTemplate withLocks(TransactionLocks source) {
        locks = source;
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
        boolean present = BranchScope.current().isPresent();
        requireTransactionForLocks(options, present);
        return switch (options.propagation()) {
            case REQUIRED -> present ? join(options, callback) : beginHere(options, callback);
            case REQUIRES_NEW -> aside(() -> begin(options, callback));
            case SUPPORTS -> present ? join(options, callback) : callback.execute(null);
            case MANDATORY -> {
                if (!present) {
                    throw new IllegalTransactionStateException("No global transaction is active, but the propagation is"
                            + " MANDATORY. Call this method inside a global transaction");
                }
                yield join(options, callback);
            }
            case NOT_SUPPORTED -> present ? aside(() -> without(callback)) : callback.execute(null);
            case NEVER -> {
                if (present) {
                    throw new IllegalTransactionStateException("A global transaction is active, but the propagation is"
                            + " NEVER. Call this method outside of global transactions");
                }
                yield callback.execute(null);
            }
        };
    }

    private static void requireTransactionForLocks(GlobalTransactionOptions options, boolean present) {
        boolean without =
                switch (options.propagation()) {
                    case REQUIRED, REQUIRES_NEW, MANDATORY -> false;
                    case SUPPORTS -> !present;
                    case NOT_SUPPORTED, NEVER -> true;
                };
        if (without && !options.locks().isEmpty()) {
            throw new IllegalTransactionStateException("The locks " + options.locks()
                    + " need a global transaction, but the propagation " + options.propagation()
                    + " runs this work without one. Use REQUIRED, or a timed lock from DistributedLocks");
        }
    }

    /** A thread that was started in a transaction without its context must not begin another one by mistake. */
    private <T extends @Nullable Object, E extends Throwable> T beginHere(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback) throws E {
        Guards.WRITES.rejectStrayThread();
        return begin(options, callback);
    }

    /** Work that runs while the current global and local transactions are suspended. */
    @FunctionalInterface
    private interface Work<T extends @Nullable Object, E extends Throwable> {
        T run() throws E;
    }

    private <T extends @Nullable Object, E extends Throwable> T aside(Work<T, E> work) throws E {
        LocalSuspension.Suspended suspended = locals.suspend();
        boolean succeeded = false;
        try {
            T result = work.run();
            succeeded = true;
            return result;
        } finally {
            suspended.end(succeeded);
        }
    }

    private <T extends @Nullable Object, E extends Throwable> T begin(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback) throws E {
        BranchScope scope = initiator.begin(options);
        scope.useLocks(locks);
        try {
            return run(scope, options, callback);
        } catch (Throwable thrown) {
            Deadlocks.throwIfVictim(scope, thrown);
            throw thrown;
        }
    }

    private <T extends @Nullable Object, E extends Throwable> T run(
            BranchScope scope, GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback) throws E {
        T result;
        BranchScope.Binding binding = scope.bind();
        try {
            Guards.WRITES.lock(scope, options.locks(), options.lockWait());
            result = callback.execute(GlobalTransactionContext.current().orElse(null));
        } catch (Throwable thrown) {
            // Unbind the scope first, because nothing that follows may join it.
            binding.close();
            if (options.abortsOn(thrown)) {
                BoundEntities.forget();
                initiator.abandon(scope, thrown);
            } else {
                completeAfter(thrown, scope);
            }
            OwnRows.explain(scope, thrown);
            throw thrown;
        }
        binding.close();
        complete(scope);
        return result;
    }

    /**
     * Completes after an exception that does not cause an abort. If the commit fails, the exception is added as
     * suppressed, because it may explain the missing work.
     */
    private void completeAfter(Throwable thrown, BranchScope scope) {
        try {
            complete(scope);
        } catch (GlobalTransactionException notCommitted) {
            notCommitted.addSuppressed(thrown);
            throw notCommitted;
        }
    }

    private void complete(BranchScope scope) {
        try {
            initiator.complete(scope);
        } catch (RuntimeException | Error notCommitted) {
            BoundEntities.forget();
            throw notCommitted;
        }
    }

    private static <T extends @Nullable Object, E extends Throwable> T join(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback) throws E {
        try {
            BranchScope.current().ifPresent(scope -> Guards.WRITES.lock(scope, options.locks(), options.lockWait()));
            return callback.execute(GlobalTransactionContext.current().orElse(null));
        } catch (Throwable thrown) {
            if (options.abortsOn(thrown)) {
                BranchScope.current().ifPresent(scope -> scope.branches()
                        .setRollbackOnly(
                                "requested",
                                "joined work failed: " + thrown.getClass().getName()));
            }
            throw thrown;
        }
    }

    private static <T extends @Nullable Object, E extends Throwable> T without(GlobalTransactionCallback<T, E> callback)
            throws E {
        BranchScope.Binding binding = BranchScope.bindNone();
        try {
            return callback.execute(null);
        } finally {
            binding.close();
        }
    }
}
