package dev.concordat.participant.internal.saga;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.internal.branch.BranchRegistry;
import dev.concordat.participant.internal.client.SagaClient;
import dev.concordat.participant.internal.cluster.Clusters;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.request.CommitReply;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.IllegalTransactionStateException;

/** Begins, joins, suspends and resumes sagas. Thread-safe. */
public record Sagas(Clusters clusters, ParticipantName participant) {

    /** The default time after which a request that has resumed a saga is presumed dead. */
    public static final Duration RESUME_TIMEOUT = Duration.ofMinutes(5);

    private static final int MAX_NAME = 200;

    /** Rejects options with which the work would silently run outside the saga that they ask for. */
    public static void validate(GlobalTransactionOptions options) {
        if (!options.saga() && options.resume() == null) {
            return;
        }
        BranchScope current = BranchScope.current().orElse(null);
        Propagation propagation = options.propagation();
        boolean begins =
                propagation == Propagation.REQUIRES_NEW || (propagation == Propagation.REQUIRED && current == null);
        require(options.snapshot().isEmpty(), "A snapshot is read-only, so it cannot be a saga. Remove one of the two");
        require(
                propagation != Propagation.NOT_SUPPORTED && propagation != Propagation.NEVER,
                "A saga is a global transaction, which the propagation " + propagation + " excludes. Use REQUIRED");
        if (options.resume() != null) {
            require(
                    begins,
                    "A call that resumes a saga cannot join another transaction. Use REQUIRED outside of transactions, or REQUIRES_NEW");
        }
        require(
                begins || current == null || current.saga().isPresent(),
                "A saga cannot join a transaction that is not one, because its steps would be cancelled in no particular order. Set saga = true where that transaction begins, or use REQUIRES_NEW");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalTransactionStateException(message);
        }
    }

    /** Begins the scope's transaction as a saga at the coordinators. One that is begun without a response ends at its deadline. */
    public void begin(BranchScope scope, GlobalTransactionOptions options) {
        Duration timeout = Duration.ofMillis(Math.max(1, scope.timeLeft().toMillis()));
        SagaClient.Reply reply = coordinators(scope).begin(scope.transaction(), wireName(options.name()), timeout);
        if (reply.isLost()) {
            clusters.get(scope.cluster()).recordFailure();
        }
        if (!reply.isOk()) {
            throw new GlobalTransactionAbortedException(
                    scope.transaction(),
                    reply.abortReason(),
                    "the saga could not begin, so its method did not run: " + reply.detail()
                            + " (sagas need upgraded coordinators, and a timeout within their concordat.max-saga-lifetime)",
                    null);
        }
        initiate(scope, null);
    }

    private static @Nullable String wireName(@Nullable String name) {
        return name == null || name.isBlank()
                ? null
                : name.substring(0, Math.min(name.length(), MAX_NAME)).replaceAll("\\p{Cc}", " ");
    }

    /** Makes the scope of an incoming call part of its caller's saga. */
    public void join(BranchScope scope) {
        scope.setSaga(new EnlistingSaga(scope, coordinators(scope), participant, null));
    }

    /** Returns the scope of a suspended saga, which no other request can resume until it is suspended again. */
    public BranchScope resume(TransactionId id, Duration timeout, boolean tolerateLostCalls, PrepareMode prepare) {
        Suspensions.Claim claim = new Suspensions(clusters, participant).claim(id, timeout);
        BranchScope scope = new BranchScope(
                id,
                BranchRegistry.ofResumedSaga(claim.prefix(), participant, tolerateLostCalls),
                Duration.between(Instant.now(), claim.deadline()),
                System::nanoTime,
                prepare,
                claim.cluster());
        initiate(scope, claim);
        return scope;
    }

    /** Stores the votes of the scope's branches and leaves the saga open. Returns empty if that has succeeded. */
    public Optional<CommitReply> suspend(BranchScope scope, List<BranchRequest> branches) {
        Suspensions.Claim claim = scope.saga().orElse(null) instanceof EnlistingSaga saga ? saga.claim() : null;
        return new Suspensions(clusters, participant).suspend(scope, claim, branches);
    }

    private void initiate(BranchScope scope, Suspensions.@Nullable Claim claim) {
        scope.branches().requireDecision();
        scope.setSaga(new EnlistingSaga(scope, coordinators(scope), participant, claim));
    }

    private SagaClient coordinators(BranchScope scope) {
        return clusters.get(scope.cluster()).client().sagas();
    }
}
