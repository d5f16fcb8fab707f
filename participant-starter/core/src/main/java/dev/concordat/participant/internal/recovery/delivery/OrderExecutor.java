package dev.concordat.participant.internal.recovery.delivery;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.client.CoordinatorObservation;
import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.resource.OrderResult;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.protocol.BranchCall;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes polled orders, and the commits of branches whose transaction this instance began. The coordinators send an order for those
 * too; it gets the result of the initiator's commit instead of racing it in the database. Thread-safe.
 */
final class OrderExecutor {

    private static final int MAX_SHARED = 10_000;
    private static final int MAX_DETAIL = 500;

    /** The order follows the decision within about 100 ms. A later one checks the evidence in the database. */
    private static final Duration SHARED_COMMIT_TTL = Duration.ofSeconds(1);

    private final PhaseTwo phaseTwo;
    private final OwningCluster cluster;
    private final String instance;
    private final ObservationRegistry observations;
    private final ExpiringCache<BranchKey, SharedCommit> shared =
            new ExpiringCache<>(MAX_SHARED, SHARED_COMMIT_TTL, System::nanoTime);

    /** A commit that the first of two threads executes. */
    private record SharedCommit(AtomicBoolean claimed, CompletableFuture<OrderResult> result) {
        SharedCommit() {
            this(new AtomicBoolean(), new CompletableFuture<>());
        }
    }

    /**
     * Creates an executor.
     *
     * @param instance the name of this process as the holder of open transactions
     */
    OrderExecutor(PhaseTwo phaseTwo, OwningCluster cluster, String instance, ObservationRegistry observations) {
        this.phaseTwo = phaseTwo;
        this.cluster = cluster;
        this.instance = instance;
        this.observations = observations;
    }

    /** Notes that this instance is about to request the commit of these branches of its own. */
    void expectOwnCommit(List<BranchKey> branches) {
        branches.forEach(key -> shared.put(key, new SharedCommit()));
    }

    /** Commits branches of a transaction that is decided; returns whether all of them are committed within the time. */
    boolean commitOwn(List<BranchKey> branches, Duration timeout) {
        // The decision may have taken most of the time to live.
        branches.forEach(key -> shared.put(key, shared.get(key).orElseGet(SharedCommit::new)));
        return commit(branches, ownBranches -> phaseTwo.execute(Order.COMMIT, ownBranches, timeout), timeout)
                .values()
                .stream()
                .allMatch(result -> result.result() == CommitResult.DONE);
    }

    List<BranchResult> execute(PollOrder order) {
        if (!cluster.id().equals(order.coordinator())) {
            throw new IllegalStateException("The order is from cluster " + order.coordinator()
                    + ", but the service polled cluster " + cluster.id());
        }
        List<BranchResult> results = new ArrayList<>();
        observation(order)
                .observe(() -> dispatch(order).forEach((key, result) -> results.add(toBranchResult(key, result))));
        return results;
    }

    private Map<BranchKey, OrderResult> dispatch(PollOrder order) {
        Order action = Order.valueOf(order.action().toUpperCase(Locale.ROOT));
        List<BranchKey> branches = order.branches().stream()
                .map(call -> cluster.key(TransactionId.parse(call.transaction()), new BranchId(call.branch())))
                .toList();
        if (order.instance() != null && !order.instance().equals(instance)) {
            return phaseTwo.executeForOtherInstance(action, branches);
        }
        return action == Order.COMMIT
                ? commit(branches, ownBranches -> phaseTwo.execute(action, ownBranches), SHARED_COMMIT_TTL)
                : phaseTwo.execute(action, branches);
    }

    private Map<BranchKey, OrderResult> commit(
            List<BranchKey> branches, Function<List<BranchKey>, Map<BranchKey, OrderResult>> work, Duration wait) {
        long deadline = System.nanoTime() + wait.toNanos();
        Map<BranchKey, SharedCommit> claimed = new HashMap<>();
        Map<BranchKey, SharedCommit> awaited = new HashMap<>();
        for (BranchKey key : branches) {
            shared.get(key)
                    .ifPresent(commit -> (commit.claimed().getAndSet(true) ? awaited : claimed).put(key, commit));
        }
        Map<BranchKey, OrderResult> results = new LinkedHashMap<>(work.apply(
                branches.stream().filter(key -> !awaited.containsKey(key)).toList()));
        claimed.forEach((key, commit) -> commit.result().complete(results.get(key)));
        awaited.forEach((key, commit) -> {
            shared.remove(key);
            results.put(key, await(commit.result(), deadline));
        });
        return results;
    }

    private static OrderResult await(Future<OrderResult> result, long deadline) {
        try {
            return result.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return new OrderResult(CommitResult.RETRY, "the commit is still in progress");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new OrderResult(CommitResult.RETRY, "shutting down");
        }
    }

    private static BranchResult toBranchResult(BranchKey key, OrderResult result) {
        String detail = result.detail();
        return new BranchResult(
                key.transaction().value(),
                key.branch().value(),
                result.result().wireName(),
                detail == null ? null : detail.substring(0, Math.min(detail.length(), MAX_DETAIL)));
    }

    /** Joins the trace of the first transaction that has one. */
    private Observation observation(PollOrder order) {
        return CoordinatorObservation.ORDER
                .observation(observations, () -> {
                    ReceiverContext<PollOrder> context = new ReceiverContext<>(OrderExecutor::header);
                    context.setCarrier(order);
                    return context;
                })
                .lowCardinalityKeyValue(CoordinatorObservation.OrderKey.ACTION.withValue(order.action()));
    }

    private static @Nullable String header(PollOrder order, String name) {
        return TraceParent.NAME.equalsIgnoreCase(name)
                ? order.branches().stream()
                        .map(BranchCall::traceparent)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null)
                : null;
    }
}
