package dev.concordat.participant.internal.feature.lock;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.MissedWork;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.context.ScopeHeartbeat;
import dev.concordat.participant.internal.transaction.context.TransactionLocks;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionLocksRequest;
import dev.concordat.protocol.internal.HeartbeatTerms;
import dev.concordat.protocol.internal.OriginHeader;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.transaction.IllegalTransactionStateException;

/** Acquires transaction locks for initiators and callees. Thread-safe. */
public final class CoordinatorTransactionLocks implements TransactionLocks {

    private static final BranchId ANY_BRANCH = new BranchId("1");
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);

    private final Supplier<LockClient> client;
    private final ParticipantName participant;
    private final Duration defaultWait;

    /** Creates the locks of a service; {@code client} belongs to the default cluster, the home of all lock names. */
    public CoordinatorTransactionLocks(Supplier<LockClient> client, ParticipantName participant, Duration defaultWait) {
        this.client = client;
        this.participant = participant;
        this.defaultWait = defaultWait;
    }

    @Override
    public void acquire(BranchScope scope, List<String> names, @Nullable Duration maxWait) {
        acquire(scope, names, maxWait, () -> {
            if (scope.key(ANY_BRANCH).cluster() != null) {
                throw MissedWork.refusal(new IllegalTransactionStateException(
                        "The lock " + names + " belongs to the default cluster, but transaction "
                                + scope.transaction()
                                + " belongs to another. Set locks or lockWait where the transaction begins, which makes it run in the default cluster."
                                + " A plain REST caller begins at a coordinator of that cluster"));
            }
            return scope.transaction();
        });
    }

    /** Acquires the locks for {@code holder}, a transaction of the default cluster that lasts as long as that of the scope. */
    public void acquire(
            BranchScope scope, List<String> names, @Nullable Duration maxWait, Supplier<TransactionId> holder) {
        List<String> locks = names.stream()
                .map(name -> new LockName(name).value())
                .distinct()
                .toList();
        if (scope.branches().isSealed()) {
            throw new IllegalTransactionStateException("Transaction " + scope.transaction()
                    + " has ended in this service, so it cannot acquire the lock " + locks);
        }
        request(scope, holder.get(), locks, maxWait, scope.timeLeft());
    }

    /** Requests the locks at this instance's cluster, which must be that of the holder. */
    void request(
            BranchScope scope,
            TransactionId holder,
            List<String> locks,
            @Nullable Duration maxWait,
            Duration maxTimeout) {
        // The request begins the transaction at the coordinators even if it fails.
        scope.branches().requireDecision();
        Duration wait = Collections.min(List.of(Objects.requireNonNullElse(maxWait, defaultWait), scope.timeLeft()));
        LockClient.Reply reply = send(scope, holder, locks, wait, maxTimeout);
        switch (reply.problem()) {
            case "" -> {}
            case "lock-held" ->
                throw new CannotAcquireLockException(
                        "Global transaction " + scope.transaction() + " could not acquire the lock " + locks
                                + " within " + wait.toMillis() + " ms: " + reply.detail());
            case "transaction-aborted" -> {
                scope.branches().setGlobalRollbackOnly(new AbortCause(reply.reason(), reply.detail()));
                throw new GlobalTransactionAbortedException(scope.transaction(), reply.reason(), reply.detail(), null);
            }
            default -> throw LockFailures.of(locks, reply);
        }
    }

    private LockClient.Reply send(
            BranchScope scope, TransactionId holder, List<String> locks, Duration wait, Duration maxTimeout) {
        String callee = scope.branches().ownBranch().isPresent() ? participant.value() : null;
        try {
            return client.get()
                    .acquire(
                            holder,
                            headers(scope, holder),
                            wait,
                            remaining -> new TransactionLocksRequest(
                                    locks,
                                    remaining,
                                    SagaContext.of(scope).isPresent() ? null : timeout(scope, maxTimeout),
                                    null,
                                    callee));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CannotAcquireLockException("Interrupted while waiting for the lock " + locks, e);
        }
    }

    /** A holder that stands in for the transaction in another cluster gets no heartbeats. */
    private static Map<String, String> headers(BranchScope scope, TransactionId holder) {
        Map<String, String> headers = new HashMap<>(OriginHeader.of(scope.recordedOrigin()));
        if (holder.equals(scope.transaction())) {
            ScopeHeartbeat.announce(scope).ifPresent(terms -> headers.put(HeartbeatTerms.HEADER, terms.formatHeader()));
        }
        return headers;
    }

    private static Duration timeout(BranchScope scope, Duration max) {
        long millis = Math.min(scope.timeLeft().toMillis(), max.toMillis());
        return Collections.max(List.of(Duration.ofMillis(millis), MIN_TIMEOUT));
    }
}
