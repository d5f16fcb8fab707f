package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.lock.CoordinatorTransactionLocks;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.context.TransactionLocks;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.SuspendRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;

/**
 * Lets a saga of any cluster acquire locks, because its begin cannot know what later requests need. All locks belong to the default
 * cluster, so a second saga there, the <em>holder</em>, acquires them. {@link HolderLinks} ends it with the first. Thread-safe.
 */
public final class SagaLocks implements TransactionLocks {

    private static final Duration ABORT_BUDGET = Duration.ofSeconds(10);

    private final CoordinatorTransactionLocks locks;
    private final Clusters clusters;
    private final ParticipantName participant;
    private final BooleanSupplier receivesOrders;
    private final TransactionIds ids = new TransactionIds(Clock.systemUTC());

    /** {@code receivesOrders} returns whether this service registers, without which it could not end a holder. */
    public SagaLocks(
            CoordinatorTransactionLocks locks,
            Clusters clusters,
            ParticipantName participant,
            BooleanSupplier receivesOrders) {
        this.locks = locks;
        this.clusters = clusters;
        this.participant = participant;
        this.receivesOrders = receivesOrders;
    }

    @Override
    public boolean servesEverySaga() {
        return receivesOrders.getAsBoolean();
    }

    @Override
    public void acquire(BranchScope scope, List<String> names, @Nullable Duration maxWait) {
        if (SagaContext.of(scope).isEmpty()
                || scope.cluster().isDefault()
                || scope.branches().ownBranch().isPresent()
                || !servesEverySaga()) {
            locks.acquire(scope, names, maxWait);
            return;
        }
        try {
            locks.acquire(scope, names, maxWait, () -> holderOf(scope));
        } catch (GlobalTransactionAbortedException e) {
            // An aborted holder gets no further locks, and keeps the others until its saga has finished.
            clusters.get(scope.cluster())
                    .client()
                    .abort(
                            scope.transaction(),
                            e.reason() + ": the holder of its locks was aborted",
                            List.of(),
                            ABORT_BUDGET);
            throw e;
        }
    }

    private TransactionId holderOf(BranchScope scope) {
        SagaClient own = new SagaClient(clusters.get(scope.cluster()));
        synchronized (SagaContext.of(scope).orElseThrow()) {
            return require(own.find(scope.transaction()))
                    .body()
                    .path("branches")
                    .valueStream()
                    .flatMap(
                            branch -> HolderLinks.linkedBy(branch.path("branch").asString("")).stream())
                    .findFirst()
                    .orElseGet(() -> beginHolder(scope, own));
        }
    }

    /** The saga is linked last, so a holder that a failure leaves incomplete gets no locks, and ends at its deadline. */
    private TransactionId beginHolder(BranchScope scope, SagaClient own) {
        SagaClient home = new SagaClient(clusters.defaultCluster());
        TransactionId holder = ids.next();
        Duration timeout = Duration.ofMillis(Math.max(1, scope.timeLeft().toMillis()));
        require(home.begin(
                holder,
                HolderLinks.NAME_PREFIX + scope.cluster().id(),
                scope.begunBy().toWire(),
                timeout,
                null));
        require(home.enlist(holder, link(scope.transaction())));
        // Only keeps it from counting as abandoned, so a failure does not matter.
        home.suspend(holder, new SuspendRequest(0, null, null));
        require(own.enlist(scope.transaction(), link(holder)));
        return holder;
    }

    private BranchRequest link(TransactionId other) {
        return new BranchRequest(
                HolderLinks.idOf(other), participant.value(), Vote.PREPARED.wireName(), null, null, BranchRequest.STEP);
    }

    private static SagaClient.Reply require(SagaClient.Reply reply) {
        if (!reply.isOk()) {
            throw new CannotAcquireLockException(
                    "The saga could not be linked to the default cluster, which has the locks: " + reply.detail());
        }
        return reply;
    }
}
