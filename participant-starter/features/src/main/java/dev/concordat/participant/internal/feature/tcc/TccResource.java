package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.connection.LimitedBorrow;
import dev.concordat.participant.internal.jdbc.dialect.TccStore.State;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.context.CompletingTransaction;
import dev.concordat.participant.internal.transaction.context.ExemptWrites;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.participant.tcc.CannotCancelException;
import dev.concordat.protocol.AbortResult;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.TransactionException;

/**
 * Finishes the TCC branches of one database. A handler runs in the local transaction that closes its record, and {@code done} is
 * returned only after that commit. The coordinators keep a commit until then, so an open record is never cancelled after a commit,
 * however long the service was down. Thread-safe.
 */
final class TccResource {

    private static final Logger LOG = LoggerFactory.getLogger(TccResource.class);
    private static final Duration BATCH_TIMEOUT = Duration.ofMillis(200);

    private final RunningHandlers running;
    private final BranchQueries queries;
    private final TccDatabase database;
    private final TccHandlers handlers;
    private final TccScan scan;
    private final GroupConfirm group;
    private final TccBackOff backOff = new TccBackOff(System::nanoTime);

    /** The record's state after an attempt to close it, which is null if there is no record, or why the attempt failed. */
    private record AttemptResult(
            @Nullable State state, @Nullable String error, boolean hazard) {

        AttemptResult(@Nullable State state, @Nullable String error) {
            this(state, error, false);
        }
    }

    TccResource(
            TccDatabase database, TccHandlers handlers, TccScan scan, RunningHandlers running, BranchQueries queries) {
        this.running = running;
        this.queries = queries;
        this.database = database;
        this.handlers = handlers;
        this.scan = scan;
        this.group = new GroupConfirm(
                keys -> ExemptWrites.call(() ->
                        LimitedBorrow.call(Wait.RECORD, () -> database.store().confirmAll(keys))),
                BATCH_TIMEOUT);
    }

    TccDatabase database() {
        return database;
    }

    TccScan scan() {
        return scan;
    }

    GroupConfirm group() {
        return group;
    }

    RunningHandlers running() {
        return running;
    }

    VoteOutcome vote(BranchKey branch) {
        State state = database.inStoreTransaction(status -> {
            database.store().insertTombstone(branch);
            return database.store().state(branch, true).orElse(State.CANCELLED);
        });
        return switch (state) {
            case TRIED, CONFIRMED -> VoteOutcome.prepared();
            case CANCELLED -> VoteOutcome.refused("the TCC branch was cancelled or never tried");
            case TRYING -> throw new IllegalStateException("the result of the external try is not known");
        };
    }

    CommitOutcome commit(BranchKey branch) {
        Optional<String> method = group.confirm(branch);
        if (method.isPresent()) {
            scan.onFinished(branch, true);
            return CompletingTransaction.call(branch.transaction(), () -> {
                handlers.publishCompleted(branch, method.get(), true);
                return CommitOutcome.done();
            });
        }
        AttemptResult attemptResult = attempt(branch, State.CONFIRMED, queries);
        if (attemptResult.error() != null) {
            return CommitOutcome.retry(attemptResult.error());
        }
        return attemptResult.state() == State.CONFIRMED
                ? CommitOutcome.done()
                : CommitOutcome.hazard(
                        attemptResult.state() == null
                                ? "the participant has no record of this TCC branch"
                                : "the TCC branch is " + attemptResult.state().text() + " at the participant");
    }

    RollbackOutcome rollback(BranchKey branch) {
        AttemptResult attemptResult = attempt(branch, State.CANCELLED, queries);
        if (attemptResult.error() != null) {
            return new RollbackOutcome(
                    attemptResult.hazard() ? AbortResult.HAZARD : AbortResult.RETRY, attemptResult.error());
        }
        // No state means that the key is taken by a branch of another cluster, which also rejects a late try.
        return attemptResult.state() == null || attemptResult.state() == State.CANCELLED
                ? RollbackOutcome.done()
                : new RollbackOutcome(
                        StepIds.isStep(branch.branch()) ? AbortResult.HAZARD : AbortResult.RETRY,
                        "the TCC branch is " + attemptResult.state().text()
                                + " and cannot be cancelled; an operator must check it");
    }

    /** Runs the handler that an operator has named in the record. Its cluster may be gone, so it is not queried. */
    void applyResolution(BranchKey branch, State finalState) {
        attempt(branch, finalState, null);
    }

    /** Whether an order for the branch would be returned without an attempt. */
    boolean isPaused(BranchKey branch) {
        return backOff.pauseReason(branch).isPresent() || running.isStalled(branch);
    }

    private AttemptResult attempt(BranchKey branch, State finalState, @Nullable BranchQueries check) {
        return backOff.pauseReason(branch)
                .or(() -> running.retryInBackground(branch, () -> attemptNow(branch, finalState, check)))
                .or(() -> running.isStalled(branch) ? Optional.of("its handler is still running") : Optional.empty())
                .map(reason -> new AttemptResult(null, reason))
                .orElseGet(() -> attemptNow(branch, finalState, check));
    }

    private AttemptResult attemptNow(BranchKey branch, State finalState, @Nullable BranchQueries check) {
        return CompletingTransaction.call(branch.transaction(), () -> runAttempt(branch, finalState, check));
    }

    private AttemptResult runAttempt(BranchKey branch, State finalState, @Nullable BranchQueries check) {
        boolean confirm = finalState == State.CONFIRMED;
        TccAttempt attempt = new TccAttempt(database, handlers, running, branch, finalState, check);
        State state;
        try {
            state = attempt.run().orElse(null);
        } catch (TccAttempt.PostponedException e) {
            return new AttemptResult(null, e.getMessage());
        } catch (Throwable e) {
            if (attempt.method() == null) {
                return new AttemptResult(
                        null, "the record is unreachable, or locked by a running try or handler: " + e);
            }
            String error = handlers.recordFailure(attempt.method(), confirm, e);
            if (!confirm && e instanceof CannotCancelException && StepIds.isStep(branch.branch())) {
                return recordHazard(branch, error, e);
            }
            if (attempt.hasStalled()) {
                running.markBlocked(branch, error);
            } else {
                running.clearBlocked(branch);
            }
            return new AttemptResult(null, recordFailure(branch, error, e));
        }
        backOff.recordSuccess(branch);
        running.clearBlocked(branch);
        if (state == finalState) {
            scan.onFinished(branch, confirm);
            if (attempt.method() != null) {
                handlers.publishCompleted(branch, attempt.method(), confirm);
            }
        }
        return new AttemptResult(state, null);
    }

    /** The next order is an operator's retry, which must run the handler without a pause. */
    private AttemptResult recordHazard(BranchKey branch, String error, Throwable failure) {
        backOff.recordSuccess(branch);
        running.clearBlocked(branch);
        LOG.error(
                "A saga step cannot be cancelled. Earlier steps wait until an operator retries or resolves it, transaction={}, branch={}",
                branch.transaction(),
                branch.branch(),
                failure);
        storeFailure(branch, error);
        return new AttemptResult(null, error, true);
    }

    private String recordFailure(BranchKey branch, String error, Throwable failure) {
        if (backOff.recordFailure(branch, error)) {
            LOG.warn(
                    "A TCC handler failed and will be retried, transaction={}, branch={}, problem={}",
                    branch.transaction(),
                    branch.branch(),
                    error,
                    failure);
        }
        storeFailure(branch, error);
        return error;
    }

    private void storeFailure(BranchKey branch, String error) {
        try {
            database.inStoreTransaction(status -> {
                database.store().recordFailure(branch, error);
                return true;
            });
        } catch (DataAccessException | TransactionException e) {
            LOG.debug("Could not record the failure of a TCC handler, branch={}", branch, e);
        }
    }
}
