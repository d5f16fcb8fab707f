package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.dialect.FailureSummary;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.SqlConflicts;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.internal.transaction.context.LocalWorkResolver;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A local transaction that is a separate branch and votes as soon as it ends (early prepare). */
public final class EarlyPrepareBranch extends LocalBranch {

    private static final Logger LOG = LoggerFactory.getLogger(EarlyPrepareBranch.class);

    private final Connection connection;
    private final DeferredCallbacks callbacks;
    private final int initialWorkCount;

    private EarlyPrepareBranch(
            BranchScope scope, BranchTransaction transaction, Connection connection, DeferredCallbacks callbacks) {
        super(scope, transaction.key().branch(), transaction);
        this.connection = connection;
        this.callbacks = callbacks;
        this.initialWorkCount = scope.branches().workCount();
    }

    /** Begins the transaction on the connection. If that fails, the branch is refused. */
    public static EarlyPrepareBranch begin(
            BranchScope scope, BranchTransaction transaction, Connection connection, DeferredCallbacks callbacks)
            throws SQLException {
        BranchId id = transaction.key().branch();
        try {
            transaction.openBranch().begin(connection);
        } catch (SQLException | RuntimeException e) {
            transaction.onEnd();
            scope.branches()
                    .local()
                    .recordVote(id, Vote.REFUSED, LocalWorkResolver.current(), "it could not be started: " + e);
            throw e;
        }
        return new EarlyPrepareBranch(scope, transaction, connection, callbacks);
    }

    @Override
    public void commit() throws SQLException {
        Optional<OnePhaseCommit> onePhase = OnePhaseCommit.of(scope()).filter(state -> state.isLastWork(scope()));
        onePhase.ifPresent(transaction()::allowOnePhase);
        transaction().notifyBeforePrepare(scope());
        // Otherwise a lock guards no undecided work, and keeping it would block this transaction's own next branch.
        if (scope().branches().workCount() > initialWorkCount
                && SagaContext.of(scope()).isEmpty()) {
            openBranch().keepAdvisoryLocks();
        }
        boolean query =
                scope().branches().local().countsQueries() && openBranch().isPreparedAfterOnlyReading(connection);
        BranchPreparer.Result result = transaction().vote(connection, scope().timeLeft());
        SqlConflicts.record(scope(), result.failure());
        if (onePhase.flatMap(OnePhaseCommit::result).isEmpty()) {
            recordVote(result);
            if (query && result.vote() == Vote.PREPARED) {
                scope().branches().local().recordQuery();
            }
        } else if (result.vote() == Vote.REFUSED) {
            scope().failures().record(FailureSummary.ofVote(result.failure()));
            rethrow(result.failure());
        } else {
            // The initiator reports an unknown outcome. An exception here would run the after-rollback callbacks.
            callbacks.defer(key());
            onePhase.orElseThrow().setAfterCommit(() -> callbacks.fire(key(), true));
        }
    }

    private void recordVote(BranchPreparer.Result result) throws SQLException {
        if (result.endedExternally()) {
            markEndedExternally();
        }
        // Identifying the work may walk the stack, while the branch holds its locks.
        LocalWork work =
                result.vote() == Vote.REFUSED || scope().branches().local().awaitsRetry()
                        ? LocalWorkResolver.current()
                        : LocalWork.UNKNOWN;
        scope().branches()
                .local()
                .recordVote(
                        id(), result.vote(), work, "it could not be prepared: " + SqlStates.describe(result.failure()));
        if (result.vote() == Vote.REFUSED) {
            scope().failures().record("a prepare failed: " + FailureSummary.ofVote(result.failure()));
        }
        if (result.vote() != Vote.PREPARED) {
            rethrow(result.failure());
            return;
        }
        callbacks.defer(key());
        if (openBranch().seemsToWrite() && !LocalWorkResolver.isBookkeeping()) {
            transaction().branches().recordPreparedWrite(key());
        }
        if (result.failure() == null) {
            LOG.debug("Branch prepared, transaction={}, branch={}", key().transaction(), id());
        } else {
            LOG.warn(
                    "The response to PREPARE was lost, but the branch is prepared, transaction={}, branch={}",
                    key().transaction(),
                    key().branch(),
                    result.failure());
        }
    }

    @Override
    public void rollBack() throws SQLException {
        transaction().describeSelfConflict().ifPresent(scope()::setFailureHint);
        try {
            openBranch().rollBack(connection);
        } finally {
            onConnectionLost();
        }
    }

    /**
     * A transaction that has only read is rolled back without counting as missing work. One that only seems to have
     * read votes, so that the writes of its queries are kept.
     */
    @Override
    public void onCloseWhileOpen() throws SQLException {
        switch (openBranch().uncommittedWork(connection)) {
            case WRITTEN -> rollBack();
            case UNKNOWN -> commit();
            case READ -> {
                try {
                    openBranch().rollBack(connection);
                } finally {
                    transaction().onEnd();
                    scope().branches().local().recordReadOnlyClose(id());
                }
            }
        }
    }

    @Override
    public BranchRefusedException onEndedExternally() {
        transaction().onEnd();
        markEndedExternally();
        scope().branches().local().recordVote(id(), Vote.REFUSED);
        return Refusals.endedExternally(key());
    }

    @Override
    public void onConnectionLost() {
        transaction().onEnd();
        recordRollback();
    }
}
