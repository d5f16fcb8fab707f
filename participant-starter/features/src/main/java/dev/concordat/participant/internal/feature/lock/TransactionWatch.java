package dev.concordat.participant.internal.feature.lock;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Observes the end of a global transaction, or the suspension of a saga without prepared branches. That needs neither its ownership nor a branch in it. Thread-safe. */
final class TransactionWatch {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    /** After a suspension, the deferred releases of earlier requests each hold the completion lock for a moment. */
    private static final Duration SAGA_WAIT = Duration.ofSeconds(10);

    /** Has the form of an outcome marker, so that the coordinators do not report it as work that the commit omitted. */
    private static final String PROBE = "1.00";

    /** Belongs to no turn of a saga. */
    private static final String SAGA_PROBE = "t999999999." + PROBE;

    private static final Pattern TIMEOUT_LIMIT = Pattern.compile("timeout .* at most (PT[0-9.HM]*[HMS])");

    private final BranchScope scope;
    private final CoordinatorClient cluster;
    private final ParticipantName participant;
    private final Grants grants;
    private final LockName completion;

    TransactionWatch(BranchScope scope, CoordinatorClient cluster, ParticipantName participant) {
        this.scope = scope;
        this.cluster = cluster;
        this.participant = participant;
        // An abandoned grant of the completion lock blocks no application, and soon expires.
        this.grants = new Grants(() -> new LockClient(cluster), participant.value(), abandoned -> {});
        this.completion = AuxiliaryLocks.completion(scope.transaction());
    }

    BranchScope scope() {
        return scope;
    }

    /** Whether work can still join the transaction in this scope. */
    boolean isOpen() {
        return !scope.branches().isSealed();
    }

    /** Acquires the completion lock. A sealed scope does not, because it can no longer make the initiator request a decision. */
    void register() {
        if (!isOpen()) {
            return;
        }
        try {
            requestCompletion(scope.timeLeft());
        } catch (LockFailures.InvalidRequest e) {
            // Without a lock, a longer timeout than max-lifetime works up to that age. Only this error has the limit.
            Matcher limit = TIMEOUT_LIMIT.matcher(String.valueOf(e.getMessage()));
            if (!limit.find()) {
                throw e;
            }
            requestCompletion(Duration.parse(limit.group(1)));
        }
        scope.branches().markLocked();
    }

    private void requestCompletion(Duration maxTimeout) {
        new CoordinatorTransactionLocks(() -> new LockClient(cluster), participant, Duration.ZERO)
                .request(
                        scope,
                        scope.transaction(),
                        List.of(completion.value()),
                        SagaContext.of(scope).isPresent() ? SAGA_WAIT : null,
                        maxTimeout);
    }

    boolean hasFinished() {
        return !grants.isHeld(completion);
    }

    /** Returns whether the transaction has finished within the time. */
    boolean awaitFinish(Duration maxWait) throws InterruptedException {
        Optional<Grant> grant = grants.acquire(completion, TIMEOUT, maxWait);
        grant.ifPresent(Grant::release);
        return grant.isPresent();
    }

    /** Whether the transaction is known to be decided. */
    private boolean isDecided() {
        String probe = SagaContext.of(scope).isPresent() ? SAGA_PROBE : PROBE;
        Inquiry inquiry = new Inquiry(scope.transaction().value(), probe, null, participant.value());
        return cluster.outcomes(List.of(inquiry), TIMEOUT).stream()
                .flatMap(response -> response.outcomes().stream())
                .anyMatch(found -> Outcome.fromWire(found.outcome()) != Outcome.PENDING);
    }

    /** Whether the transaction is known to be decided, or this scope has suspended it. */
    boolean isEnding() {
        return SagaContext.of(scope)
                .map(saga -> !isOpen() && (saga.isSuspensionRequested() || isDecided()))
                .orElseGet(this::isDecided);
    }

    /** Whether the transaction may commit a prepared branch without this process. A long saga cannot, so it returns abort for the probe. */
    boolean mayCommitPrepared() {
        return SagaContext.of(scope).isEmpty() || !isOpen() || !isDecided();
    }

    /** Aborts the transaction, unless it has already left this scope. */
    void abort(String reason, String detail) {
        if (isOpen()) {
            scope.branches().setGlobalRollbackOnly(new AbortCause(reason, detail));
        }
    }
}
