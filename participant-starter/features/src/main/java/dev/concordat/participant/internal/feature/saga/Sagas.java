package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.TurnFailure;
import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.context.ScopeHeartbeat;
import dev.concordat.participant.internal.transaction.context.TransactionLocks;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.HeartbeatTerms;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Begins, joins and resumes sagas. Thread-safe. */
public final class Sagas implements TransactionFeature {

    private static final int MAX_NAME = 200;

    private final Clusters clusters;
    private final ParticipantName participant;
    private final TransactionLocks locks;
    private final @Nullable Duration heartbeatTimeout;

    /** {@code heartbeatTimeout} is null if heartbeats are off. */
    public Sagas(
            Clusters clusters,
            ParticipantName participant,
            TransactionLocks locks,
            @Nullable Duration heartbeatTimeout) {
        this.heartbeatTimeout = heartbeatTimeout;
        this.clusters = clusters;
        this.participant = participant;
        this.locks = locks;
    }

    @Override
    public boolean appliesTo(GlobalTransactionOptions options, CallPlan plan) {
        return options.saga();
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> T begin(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> work, Next next) throws E {
        BranchScope scope = options.resume() == null
                ? beginAtCoordinators(inClusterWithLocks(next.scope()), options, next)
                : resume(options.resume(), next.scope(), options);
        return next.proceed(scope, transaction -> {
            SagaContext.of(scope).orElseThrow().setBeforeBody(false);
            return work.execute(transaction);
        });
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> GlobalTransactionCallback<T, E> join(
            GlobalTransactionOptions options, BranchScope scope, GlobalTransactionCallback<T, E> work) {
        SagaContext saga = SagaContext.of(scope).orElse(null);
        if (saga == null) {
            return work;
        }
        return transaction -> {
            saga.joinedTimeouts().enter(options.timeout());
            try {
                return work.execute(transaction);
            } finally {
                saga.joinedTimeouts().exit(options.timeout());
            }
        };
    }

    @Override
    public void receive(TransactionHeader header, BranchScope scope) {
        if (header.saga()) {
            scope.extend(new EnlistingSaga(scope, coordinators(scope), participant, null));
            scope.extend(new SagaCalls(scope));
        }
    }

    /** Moves a new saga to the default cluster if a request that resumes it could acquire locks only there. */
    private BranchScope inClusterWithLocks(BranchScope scope) {
        return clusters.hasMultiple()
                        && clusters.anyAvailable().equals(clusters.defaultCluster())
                        && !locks.servesEverySaga()
                ? new BranchScope(
                        scope.transaction(),
                        scope.branches(),
                        scope.timeout(),
                        System::nanoTime,
                        scope.rules(),
                        clusters.defaultOwner())
                : scope;
    }

    /** Begins the scope's transaction as a saga at the coordinators. One that is begun without a response ends at its deadline. */
    private BranchScope beginAtCoordinators(BranchScope scope, GlobalTransactionOptions options, Next next) {
        next.configure(scope);
        Duration timeout = Duration.ofMillis(Math.max(1, scope.timeLeft().toMillis()));
        HeartbeatTerms heartbeat = termsIn(clusters.get(scope.cluster()));
        SagaClient.Reply reply = coordinators(scope)
                .begin(scope.transaction(), wireName(options.name()), scope.recordedOrigin(), timeout, heartbeat);
        if (reply.isLost()) {
            clusters.get(scope.cluster()).recordFailure();
        }
        if (!reply.isOk()) {
            throw new GlobalTransactionAbortedException(
                    scope.transaction(),
                    reply.abortReason(),
                    "the saga could not begin, so its method did not run: " + reply.detail()
                            + " (a saga needs a timeout within the coordinators' concordat.max-saga-lifetime)",
                    null);
        }
        return initiate(scope, null, heartbeat, TurnFailure.ABORT_SAGA);
    }

    private @Nullable HeartbeatTerms termsIn(Cluster cluster) {
        return heartbeatTimeout == null
                ? null
                : new HeartbeatTerms(
                        heartbeatTimeout, cluster.client().heartbeats().nodeCount());
    }

    private static @Nullable String wireName(@Nullable String name) {
        return name == null || name.isBlank()
                ? null
                : name.substring(0, Math.min(name.length(), MAX_NAME)).replaceAll("[\\p{Cc}\\p{Cs}]", " ");
    }

    /** Returns the scope of a suspended saga, which no other request can resume until it is suspended again. */
    private BranchScope resume(TransactionId id, BranchScope request, GlobalTransactionOptions options) {
        Suspensions.Claim claim = new TurnClaims(clusters, this::termsIn).claim(id, request.timeLeft());
        BranchScope scope = new BranchScope(
                id,
                BranchRegistry.ofResumedSaga(
                        claim.prefix(), claim.earlier().held(), participant, options.tolerateLostCalls()),
                Duration.between(Instant.now(), claim.deadline()),
                System::nanoTime,
                request.rules(),
                claim.cluster());
        return initiate(scope, claim, claim.heartbeat(), options.onFailure());
    }

    private BranchScope initiate(
            BranchScope scope,
            Suspensions.@Nullable Claim claim,
            @Nullable HeartbeatTerms heartbeat,
            TurnFailure onFailure) {
        if (heartbeat != null) {
            scope.extend(ScopeHeartbeat.ofTurn(heartbeat));
        }
        scope.branches().requireDecision();
        EnlistingSaga saga = new EnlistingSaga(scope, coordinators(scope), participant, claim);
        scope.extend(saga);
        scope.extend(new SagaCalls(scope));
        scope.extend(new SagaCompletion(scope, saga, new Suspensions(clusters), claim, onFailure));
        return scope;
    }

    private SagaClient coordinators(BranchScope scope) {
        return new SagaClient(clusters.get(scope.cluster()));
    }
}
