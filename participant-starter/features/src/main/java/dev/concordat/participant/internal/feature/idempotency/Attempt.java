package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.GlobalTransaction;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.IdempotencyKeyInUseException;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.demarcation.RollbackRules;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.TransactionId;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One transaction of a call with an idempotency key. It commits only together with its result. */
final class Attempt<T extends @Nullable Object, E extends Throwable> {

    private static final Logger LOG = LoggerFactory.getLogger(Attempt.class);
    private static final String CLAIM_LOST = "its claim of the idempotency key has expired";

    private final KeyTable table;
    private final KeyedCall call;
    private final String rowId;
    private final TransactionId claimant;
    private final StoredResults results;
    private final boolean onePhase;
    private @Nullable String onePhaseResult;
    private boolean failedWithoutWork;
    private boolean hasStarted;

    /** Replaced by the scope of the saga if the call resumes one. */
    private BranchScope scope;

    Attempt(KeyTable table, KeyedCall call, String rowId, BranchScope scope, StoredResults results, boolean onePhase) {
        this.table = table;
        this.call = call;
        this.rowId = rowId;
        this.scope = scope;
        this.claimant = scope.transaction();
        this.results = results;
        this.onePhase = onePhase;
    }

    /** Runs the work of the transaction that has claimed the key. */
    T run(GlobalTransactionCallback<T, E> callback, TransactionFeature.Next next) throws E {
        try {
            T result = next.proceed(scope, transaction -> executeAndStore(next.rollbackRules(), callback, transaction));
            if (failedWithoutWork) {
                releaseAfterErrorResult();
            } else if (onePhaseResult != null) {
                commitInOnePhase(onePhaseResult);
            } else if (SagaContext.of(scope).isPresent()) {
                publish();
            }
            return result;
        } catch (Throwable failure) {
            Optional<KeyTable.Row> committed =
                    release(failure).filter(row -> row.result() != null && !call.isOfAnotherUser(row));
            if (committed.isPresent() && !(failure instanceof Error)) {
                return replay(call, committed.get(), results);
            }
            throw failure;
        }
    }

    /** Returns the result of the transaction that has committed. */
    @SuppressWarnings({"unchecked", "NullAway", "TypeParameterUnusedInFormals"
    }) // The same operation returned this value, null included.
    static <T extends @Nullable Object> T replay(KeyedCall call, KeyTable.Row row, StoredResults results) {
        call.requireRepeatOf(row);
        return (T) results.read(row.transaction(), Objects.requireNonNull(row.result()));
    }

    private T executeAndStore(
            RollbackRules rules, GlobalTransactionCallback<T, E> callback, @Nullable GlobalTransaction transaction)
            throws E {
        GlobalTransactionOptions options = rules.options();
        scope = BranchScope.current().orElseThrow();
        if (options.resume() != null) {
            claimForTurn();
        }
        hasStarted = true;
        scope.branches().local().countQueries();
        boolean hadErrorStatus = Failures.hasErrorStatus(options.idempotencyArguments());
        T result;
        try {
            result = callback.execute(transaction);
        } catch (Throwable thrown) {
            if (!rules.aborts(scope, thrown) && !endsWithoutWork(options)) {
                try {
                    store(() -> StoredResults.writeException(thrown, call.request()), false);
                } catch (RuntimeException e) {
                    e.addSuppressed(thrown);
                    throw e;
                }
            }
            throw thrown;
        }
        if (mayCommit()) {
            boolean failed = RollbackRules.isBeforeBody(scope, options)
                    || Failures.isFailure(results.valueOf(result))
                    || (!hadErrorStatus && Failures.hasErrorStatus(options.idempotencyArguments()));
            failedWithoutWork = failed && endsWithoutWork(options);
        }
        if (!failedWithoutWork) {
            store(() -> results.write(scope.transaction(), result, call.request()), onePhase);
        }
        return result;
    }

    /** A failure leaves the saga suspended. */
    private void claimForTurn() {
        SagaContext saga = SagaContext.of(scope).orElseThrow();
        saga.setBeforeBody(true);
        if (!table.takeOver(call, rowId, claimant)) {
            throw new IdempotencyKeyInUseException(scope.transaction(), call.operation());
        }
        saga.setBeforeBody(false);
    }

    /** Whether the call has had the key, and its saga's turn if it resumes one. */
    boolean hasStarted() {
        return hasStarted;
    }

    private boolean mayCommit() {
        return !scope.timeLeft().isZero() && scope.branches().rollbackCause().isEmpty();
    }

    private boolean hasWork() {
        return !scope.branches().local().hasOnlyQueries();
    }

    /** Returns whether the transaction has nothing to commit, and then keeps it that way, because it ends without its key. */
    private boolean endsWithoutWork(GlobalTransactionOptions options) {
        boolean commitsEarlierSteps = options.resume() != null
                && SagaContext.of(scope)
                        .filter(SagaContext::isSuspensionRequested)
                        .isEmpty();
        if (commitsEarlierSteps || hasWork()) {
            return false;
        }
        try (BranchScope.Binding unbound = BranchScope.bindNone()) {
            scope.tasks().awaitAll();
        }
        if (hasWork()) {
            return false;
        }
        scope.branches().seal();
        if (hasWork()) {
            scope.branches().setRollbackOnly(AbortCode.REQUESTED, "another thread wrote after the call had failed");
        }
        return true;
    }

    /** The caller must get the call's own result. */
    private void releaseAfterErrorResult() {
        try {
            table.release(call, rowId, claimant);
        } catch (RuntimeException e) {
            LOG.warn(
                    "Could not free the idempotency key of a failed call. It is free after the call's timeout, transaction={}",
                    claimant,
                    e);
        }
    }

    private void store(Supplier<String> result, boolean allowOnePhase) {
        if (!mayCommit()) {
            return;
        }
        try {
            String text = result.get();
            if (allowOnePhase
                    && SagaContext.of(scope).isEmpty()
                    && !scope.wasUsed()
                    && !scope.tasks().wasAnySubmitted()) {
                onePhaseResult = text;
            } else if (!storeInBranchOrStep(text)) {
                scope.branches().setRollbackOnly(AbortCode.DEADLINE_PASSED, CLAIM_LOST);
            }
        } catch (RuntimeException | Error e) {
            // Otherwise noRollbackFor could commit the work without its key.
            scope.branches()
                    .setRollbackOnly(AbortCode.REQUESTED, "the result for its idempotency key could not be stored");
            throw e;
        }
    }

    private boolean storeInBranchOrStep(String result) {
        return SagaContext.of(scope).isEmpty()
                ? table.storeInBranch(rowId, claimant, result)
                : KeySteps.run(scope, step -> table.storeInStep(rowId, claimant, step, result));
    }

    /** The call has succeeded, so its caller must not see a failure. */
    private void publish() {
        try {
            table.publish(rowId, claimant);
        } catch (RuntimeException e) {
            LOG.warn(
                    "Could not publish the result of an idempotency key. The key stays in use until its saga ends, transaction={}",
                    scope.transaction(),
                    e);
        }
    }

    private void commitInOnePhase(String result) {
        boolean stored;
        try {
            stored = table.storeNow(rowId, claimant, result);
        } catch (RuntimeException e) {
            throw new UnknownOutcomeException(scope.transaction(), "the local commit of its idempotency key failed", e);
        }
        if (!stored) {
            throw new GlobalTransactionAbortedException(
                    scope.transaction(), AbortReason.DEADLINE_PASSED.wireName(), CLAIM_LOST, null);
        }
    }

    /** A claim that cannot be released expires with the transaction's timeout. */
    private Optional<KeyTable.Row> release(Throwable failure) {
        boolean interrupted = Thread.interrupted();
        try {
            return table.release(call, rowId, claimant);
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
            return Optional.empty();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
