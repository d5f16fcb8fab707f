package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import dev.concordat.participant.internal.transaction.initiator.ThreadStateSuspender;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.CutView;
import dev.concordat.protocol.SnapshotHeader;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs the methods that begin a consistent read. Thread-safe. */
public final class SnapshotReader implements TransactionFeature {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReader.class);

    private final WarnOnce warned = new WarnOnce();
    private final Cuts cuts;
    private final Duration defaultTimeout;
    private final Supplier<@Nullable SnapshotOrders> ownDatabases;
    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();

    /** {@code ownDatabases} returns null if this service has not consented to snapshots. */
    public SnapshotReader(Clusters clusters, Duration defaultTimeout, Supplier<@Nullable SnapshotOrders> ownDatabases) {
        this.cuts = new Cuts(clusters);
        this.defaultTimeout = defaultTimeout;
        this.ownDatabases = ownDatabases;
    }

    /** Adds a listener for the outcome of each read: {@code success}, {@code unavailable} or {@code failed}. */
    public void addListener(Consumer<String> listener) {
        listeners.add(listener);
    }

    @Override
    public boolean appliesTo(GlobalTransactionOptions options, CallPlan plan) {
        return !options.snapshot().isEmpty();
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> T begin(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback, Next next) throws E {
        String outcome = "failed";
        try {
            CutView cut = cuts.take(request(options));
            try {
                BranchScope scope = BranchScope.ofSnapshot(SnapshotHeader.of(cut), System::nanoTime);
                next.configure(scope);
                T result = scope.completion().run(() -> run(scope, callback));
                warnIfUnused(scope, options);

                outcome = "success";
                return result;
            } finally {
                cuts.release(cut);
            }
        } catch (SnapshotUnavailableException e) {
            outcome = "unavailable";
            throw e;
        } finally {
            for (Consumer<String> listener : listeners) {
                listener.accept(outcome);
            }
        }
    }

    /** Not a failure, because a method may have nothing to read. */
    private void warnIfUnused(BranchScope scope, GlobalTransactionOptions options) {
        if (!scope.wasUsed() && warned.tryAcquire(String.valueOf(options.name()))) {
            LOG.warn(
                    "A consistent read did not use its snapshot. If it called other services, they returned current data."
                            + " Build HTTP clients from Spring Boot's builders or declare them as beans, name={}",
                    options.name());
        }
    }

    private CutRequest request(GlobalTransactionOptions options) {
        CutRequest request =
                new CutRequest(options.snapshot(), Objects.requireNonNullElse(options.timeout(), defaultTimeout));
        SnapshotOrders own = ownDatabases.get();
        return own == null ? request : own.withOwnDatabases(request);
    }

    private static <T extends @Nullable Object, E extends Throwable> T run(
            BranchScope scope, GlobalTransactionCallback<T, E> callback) throws E {
        T result;
        try {
            result = runIsolated(scope, callback);
        } catch (Throwable thrown) {
            finish(scope, thrown);
            throw thrown;
        }
        scope.tasks().awaitAll();
        UnevaluatedParts.find(result)
                .ifPresent(
                        part -> SnapshotGuard.reject(
                                scope,
                                "the result is or holds " + part
                                        + ", which would be evaluated after the snapshot is released."
                                        + " Load the data before the method returns, for example with toList(), block() or join()"));
        finish(scope, null);
        return result;
    }

    /** Suspends the caller's local transactions and persistence contexts, which hold data from outside the snapshot. */
    private static <T extends @Nullable Object, E extends Throwable> T runIsolated(
            BranchScope scope, GlobalTransactionCallback<T, E> callback) throws E {
        PlatformTransactionManager suspender = new ThreadStateSuspender();
        TransactionStatus suspended = TransactionSynchronizationManager.isSynchronizationActive()
                ? suspender.getTransaction(
                        new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NOT_SUPPORTED))
                : null;
        try (BranchScope.Binding binding = scope.bind()) {
            PersistenceContexts contexts = PersistenceContexts.suspend();
            try {
                return callback.execute(GlobalTransactionContext.current().orElse(null));
            } finally {
                contexts.resume();
            }
        } finally {
            if (suspended != null) {
                suspender.commit(suspended);
            }
        }
    }

    /** Throws the first failure of the read, however the application has handled or wrapped it. */
    private static void finish(BranchScope scope, @Nullable Throwable thrown) {
        scope.branches().seal();
        Optional<AbortCause> failure = scope.branches().globalAbortCause();
        if (failure.isPresent() && !(thrown instanceof Error)) {
            throw SnapshotGuard.fail(scope, failure.get(), thrown);
        }
        if (thrown == null && scope.timeLeft().isZero()) {
            throw new SnapshotUnavailableException("the read has timed out. Raise the timeout of its method", null);
        }
    }
}
