package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.internal.branch.LocalWork;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.DeferredCallbacks;
import dev.concordat.participant.internal.context.LocalWorks;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A local transaction that is a separate branch and votes as soon as it ends (early prepare). */
final class EarlyBranch extends LocalBranch {

    private static final Logger LOG = LoggerFactory.getLogger(EarlyBranch.class);

    private final Connection connection;
    private final DeferredCallbacks callbacks;

    private EarlyBranch(
            BranchScope scope,
            BranchId name,
            BranchTransaction transaction,
            Connection connection,
            DeferredCallbacks callbacks) {
        super(scope, name, transaction);
        this.connection = connection;
        this.callbacks = callbacks;
    }

    /** Begins the transaction on the connection. If that fails, the branch is refused. */
    static EarlyBranch begin(
            BranchScope scope, BranchTransaction transaction, Connection connection, DeferredCallbacks callbacks)
            throws SQLException {
        BranchId name = transaction.key().branch();
        try {
            transaction.work().begin(connection);
        } catch (SQLException | RuntimeException e) {
            transaction.isOver();
            scope.branches().voted(name, Vote.REFUSED, LocalWorks.current(), "it could not be started: " + e);
            throw e;
        }
        return new EarlyBranch(scope, name, transaction, connection, callbacks);
    }

    @Override
    Connection connection() {
        return connection;
    }

    @Override
    void commit() throws SQLException {
        BranchEnding.Ended ended = transaction().end(connection, scope().timeLeft());
        if (ended.elsewhere()) {
            setRollbackOnly();
        }
        LocalWork work = LocalWorks.current();
        scope().branches().voted(name(), ended.vote(), work, "it could not be prepared: " + ended.problem());
        if (ended.vote() != Vote.PREPARED) {
            raise(ended.problem());
            return;
        }
        callbacks.defer(key());
        transaction().branches().earlier().prepared(key().transaction(), work.definition());
        if (ended.problem() == null) {
            LOG.debug("Branch prepared, transaction={}, branch={}", key().transaction(), name());
        } else {
            LOG.warn(
                    "The response to PREPARE was lost, but the branch is prepared, transaction={}, branch={}",
                    key().transaction(),
                    key().branch(),
                    ended.problem());
        }
    }

    @Override
    void rollBack() throws SQLException {
        transaction().overlap().ifPresent(scope()::hint);
        try {
            transaction().work().rollBack(connection);
        } finally {
            isLost();
        }
    }

    /**
     * A transaction that has only read is rolled back without counting as missing work. One that only seems to have
     * read votes, so that the writes of its queries are kept.
     */
    @Override
    void isLeftOpen() throws SQLException {
        switch (transaction().work().leftOpen(connection)) {
            case WRITTEN -> rollBack();
            case UNKNOWN -> commit();
            case READ -> {
                try {
                    transaction().work().rollBack(connection);
                } finally {
                    transaction().isOver();
                    scope().branches().leftAfterReading(name());
                }
            }
        }
    }

    @Override
    void isLost() {
        transaction().isOver();
        isRolledBack();
    }
}
