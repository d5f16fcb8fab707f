package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.IdempotencyKeyInUseException;
import dev.concordat.participant.SagaNotSuspendedException;
import dev.concordat.participant.internal.feature.json.ExactJson;
import dev.concordat.participant.internal.spring.annotation.TypedCallback;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.RemoteCaller;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.Sleep;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;

/** Claims a call's key and runs the call, or waits for the call that has the key and returns its result. Thread-safe. */
public final class IdempotentTransactions implements TransactionFeature {

    private static final long FIRST_PAUSE_MILLIS = 5;
    private static final long MAX_PAUSE_MILLIS = 200;
    private static final Duration COMMIT_WAIT = Duration.ofSeconds(1);

    // A saga's timeout may be weeks, which is too long to block a key after a crash, or a thread.
    private static final Duration MAX_SAGA_CLAIM = Duration.ofHours(1);
    private static final Duration DEFAULT_SAGA_WAIT = Duration.ofSeconds(30);

    /** A younger claim probably belongs to a call that is about to resume its saga. */
    private static final Duration MIN_ORPHAN_AGE = Duration.ofSeconds(3);

    private final KeyDatabase database;
    private final Predicate<TransactionId> idleSagas;
    private final ExactJson json;
    private final Entities entities;
    private final Origins origins;
    private final Users users;
    private final @Nullable Duration maxWait;
    private final boolean onePhase;

    /** With {@code onePhase}, a key that is its transaction's only work commits without the coordinators. {@code idleSagas} tests that no request runs in a saga. */
    public IdempotentTransactions(
            KeyDatabase database,
            ExactJson json,
            Users users,
            @Nullable Duration maxWait,
            boolean onePhase,
            Predicate<TransactionId> idleSagas) {
        if (maxWait != null && maxWait.isNegative()) {
            throw new InvalidSettingException(
                    "concordat.idempotency.max-wait is negative.",
                    "Set it to a duration such as 2s, or to 0s not to wait for a running call.");
        }
        this.database = database;
        this.idleSagas = idleSagas;
        this.json = json;
        this.entities = new Entities(database.beans());
        this.origins = new Origins(database.beans());
        this.users = users;
        this.maxWait = maxWait;
        this.onePhase = onePhase;
    }

    @Override
    public boolean appliesTo(GlobalTransactionOptions options, CallPlan plan) {
        return options.idempotencyKey() != null;
    }

    /** The callback's class identifies the operation, so no earlier feature may wrap it. */
    @Override
    public <T extends @Nullable Object, E extends Throwable> T begin(
            GlobalTransactionOptions options, GlobalTransactionCallback<T, E> callback, Next next) throws E {
        KeyedCall call = new KeyedCall(
                Objects.requireNonNullElse(options.name(), ""),
                Objects.requireNonNull(options.idempotencyKey()),
                owner(options),
                fingerprint(options),
                origins.of(options, callback),
                origins);
        KeyTable table = database.store();
        StoredResults results = new StoredResults(
                json,
                entities,
                callback instanceof TypedCallback<T, E> typed ? typed.key().resultType() : null,
                database.beans().getBeanClassLoader());
        boolean saga = options.saga();
        Duration waitLimit = saga && maxWait == null ? DEFAULT_SAGA_WAIT : maxWait;
        long start = System.nanoTime();
        Set<TransactionId> triedClaims = new HashSet<>();
        for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
            // Each poll begins a new transaction, so that waiting does not shorten the work's timeout.
            BranchScope scope = next.scope();
            Duration timeout = claimTimeout(scope, saga);
            KeyTable.Row row = table.claim(call, scope.transaction(), timeout)
                    .or(() -> table.claim(call, scope.transaction(), claimTimeout(scope, saga)))
                    .orElse(null);
            boolean isOwn = row != null && row.transaction().equals(scope.transaction());
            if (row != null && row.result() != null) {
                return Attempt.replay(call, row, results);
            }
            if (row != null && (isOwn || (isOrphaned(row, call, options) && triedClaims.add(row.transaction())))) {
                Attempt<T, E> attempt = new Attempt<>(table, call, row.id(), scope, results, onePhase);
                try {
                    return attempt.run(callback, next);
                } catch (IdempotencyKeyInUseException | SagaNotSuspendedException e) {
                    if (attempt.hasStarted() || (isOwn && e instanceof SagaNotSuspendedException)) {
                        throw e;
                    }
                }
            }
            Duration waited = Duration.ofNanos(System.nanoTime() - start);
            if (waited.compareTo(timeout) >= 0
                    || exceedsMaxWait(waited, waitLimit, row)
                    || !Sleep.unlessInterrupted(Duration.ofMillis(pause))) {
                if (row == null) {
                    throw new CannotAcquireLockException(
                            "Could not claim the idempotency key, because its row is locked. Retry with the same key");
                }
                // A claim does not name its user, and another user's arguments may differ.
                if (call.owner() == null) {
                    call.requireRepeatOf(row);
                }
                throw new IdempotencyKeyInUseException(row.transaction(), call.operation());
            }
        }
    }

    /** Whether the claim seems to be that of a request that has died in its turn of a saga. It would block the key for that turn's timeout. */
    private boolean isOrphaned(KeyTable.Row claim, KeyedCall call, GlobalTransactionOptions options) {
        TransactionId saga = options.resume();
        return saga != null
                && claim.argumentsHash().equals(call.argumentsHash())
                && claim.transaction().createdAt().plus(MIN_ORPHAN_AGE).isBefore(Instant.now())
                && idleSagas.test(saga);
    }

    private @Nullable KeyOwner owner(GlobalTransactionOptions options) {
        return options.sharedIdempotencyKey()
                ? null
                : users.current()
                        .or(() -> RemoteCaller.isPresent() ? Optional.of(new Users.Guest()) : Optional.empty())
                        .map(user -> KeyOwner.of(user, entities))
                        .orElse(null);
    }

    private Fingerprint fingerprint(GlobalTransactionOptions options) {
        Fingerprint fingerprint = new Fingerprint(options.idempotencyArguments(), entities);
        if (!options.tolerateUncomparedArguments() && !fingerprint.uncompared().isEmpty()) {
            throw new IllegalStateException("A call with an idempotency key has not run, because its arguments contain "
                    + fingerprint.uncompared() + ", whose state cannot be compared. Another request with the same key"
                    + " would get this call's result. Pass the content, an id or a record instead, or make the field"
                    + " transient. If that state is the same for each key or does not matter, set"
                    + " tolerateUncomparedArguments = true");
        }
        return fingerprint;
    }

    private static Duration claimTimeout(BranchScope scope, boolean saga) {
        Duration timeLeft = scope.timeLeft();
        return saga && timeLeft.compareTo(MAX_SAGA_CLAIM) > 0 ? MAX_SAGA_CLAIM : timeLeft;
    }

    /** A call that is committing is awaited briefly in any case, because its client may already have the response. */
    private boolean exceedsMaxWait(Duration waited, @Nullable Duration limit, KeyTable.@Nullable Row row) {
        return limit != null
                && waited.compareTo(limit) >= 0
                && (waited.compareTo(COMMIT_WAIT) >= 0
                        || (row != null && database.store().isRunning(row)));
    }
}
