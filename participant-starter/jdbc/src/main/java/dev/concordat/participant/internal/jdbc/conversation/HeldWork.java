package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.branch.LocalBranch;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.FailureSummary;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.SqlConflicts;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.jdbc.dialect.SqlTraits;
import dev.concordat.participant.internal.jdbc.dialect.VariableChange;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.LocalWorkResolver;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One unit of work in a held transaction: a local transaction of the application, or a single statement outside one. Such
 * a statement is never rolled back alone.
 */
public final class HeldWork extends LocalBranch {

    private static final Logger LOG = LoggerFactory.getLogger(HeldWork.class);

    private final HeldTransaction held;
    private final Kind kind;
    private final HeldVariables.Claim claim;
    private final Thread thread = Thread.currentThread();
    private final Optional<LocalTransactions.LocalTransaction> local = LocalTransactions.innermost();
    private final WorkStatements statements;
    private final WorkSchema schema;
    private @Nullable String savepoint;
    private int initialNestedCommits;
    private boolean appearsReadOnly = true;
    private boolean rollsBackNext;
    private boolean usesSavepointNext;
    private VariableChange changesNext = VariableChange.NONE;

    /** What the application has declared. */
    enum Kind {
        TRANSACTION,
        READ_ONLY_TRANSACTION,
        STATEMENT
    }

    HeldWork(BranchScope scope, BranchId id, HeldTransaction held, Kind kind) {
        super(scope, id, held.transaction());
        this.held = held;
        this.kind = kind;
        this.claim = new HeldVariables.Claim(scope);
        this.statements = new WorkStatements(held.key());
        this.schema = new WorkSchema(held.transaction(), held.session(), held.borrowed(), this::runExclusively);
    }

    /** Runs the work's statements with these variables. At its commit, {@code onChange} receives those that it has changed. */
    public void requireVariables(Map<String, String> values, Consumer<Map<String, String>> onChange) {
        claim.require(values, onChange);
    }

    HeldVariables.Claim claim() {
        return claim;
    }

    boolean isReadOnly() {
        return kind == Kind.READ_ONLY_TRANSACTION;
    }

    public boolean isSingleStatement() {
        return kind == Kind.STATEMENT;
    }

    /** Whether it is a single statement that seems to leave nothing to undo. */
    boolean isQuery() {
        return isSingleStatement() && appearsReadOnly;
    }

    boolean isOnCurrentThread() {
        return thread.equals(Thread.currentThread());
    }

    /** Whether the current thread is nested in this work: it is the work's thread, or received its context from it. */
    boolean enclosesCurrentThread() {
        return isOnCurrentThread()
                || local.filter(CapturedContext::isSubmittedFrom).isPresent();
    }

    /** {@code startSavepoint} is the savepoint at which the work began; null if it began the whole transaction. */
    void recordStart(@Nullable String startSavepoint, int nestedCommits) {
        savepoint = startSavepoint;
        initialNestedCommits = nestedCommits;
    }

    @Nullable
    String savepoint() {
        return savepoint;
    }

    /** Tracks a statement to close when this work ends, because the next work uses the same connection. */
    public void trackStatement(Statement statement) {
        statements.add(statement);
    }

    public BorrowedConnection borrowed() {
        return held.borrowed();
    }

    @Override
    public int isolation(Connection connection) {
        return held.session().isolation();
    }

    @Override
    public void inspectSql(@Nullable String sql) throws SQLException {
        held.conversation().checkOpen();
        super.inspectSql(sql);
        if (sql == null) {
            appearsReadOnly &= !isSingleStatement();
            return;
        }
        SqlTraits traits = transaction().driver().rules().traits(sql);
        appearsReadOnly &= traits.likelyReadOnly();
        if (!traits.likelyReadOnly() && scope().rules().refusesStaleEntities() && !traits.onlyInserts()) {
            refuseStaleEntities();
            held.conversation().recordWrite(scope());
        }
        if (!traits.variableChange().equals(VariableChange.NONE)) {
            changesNext = changesNext.and(traits.variableChange());
        }
        if (traits.setsSessionState() || traits.variableChange().opaque()) {
            // The change outlives the transaction.
            borrowed().markUnrestorable();
        }
        rollsBackNext |= traits.rollsBackToSavepoint();
        usesSavepointNext |= traits.usesSavepoint();
        if (traits.changesSchema()) {
            schema.recordChange();
        } else {
            schema.requireOriginal();
        }
    }

    /** An entity that was loaded before a call back would overwrite that call's changes. */
    private void refuseStaleEntities() {
        if (scope().loadedEntities().callsBeforeFlush().stream().anyMatch(held.conversation()::wasWrittenDuring)) {
            throw Refusals.staleEntities(key().transaction());
        }
    }

    /** Runs the application's change of the catalog, which outlives the transaction. */
    public void changeSchema(Sql.Action change) throws SQLException {
        schema.change(change);
    }

    /**
     * Called for a rollback to an earlier point, which also undoes nested work. Marks the global transaction
     * rollback-only if any nested work has succeeded since this work began. Requires the connection, because
     * nested work may still succeed during the wait for it.
     */
    public void onRollback() {
        held.variables().onApplicationRollback();
        if (held.conversation().nestedCommitCount() != initialNestedCommits) {
            scope().branches()
                    .setRollbackOnly(
                            AbortCode.UNDONE_INNER_WORK,
                            "the local transaction of branch " + id()
                                    + " was rolled back, fully or partly, which also undid the work of"
                                    + " nested calls and other threads in the same database");
        }
    }

    /** Sets, releases or rolls back to a savepoint of the application. */
    public void runSavepointOperation(Sql.Action operation) throws SQLException {
        runExclusively(() -> {
            held.variables().beforeStatement(claim, VariableChange.NONE);
            held.beforeApplicationSavepoint();
            operation.run();
        });
    }

    /** Runs an operation other than an application statement, with exclusive use of the connection. */
    public void runExclusively(Sql.Action action) throws SQLException {
        held.lockConnection(this);
        try {
            action.run();
        } finally {
            held.unlockConnection();
        }
    }

    @Override
    public void beforeStatement(Statement statement) throws SQLException {
        held.lockConnection(this);
        applyVariables();
        if (usesSavepointNext) {
            usesSavepointNext = false;
            held.beforeApplicationSavepoint();
        }
        if (rollsBackNext) {
            rollsBackNext = false;
            onRollback();
        }
        try {
            super.beforeStatement(statement);
        } catch (SQLException | RuntimeException e) {
            held.unlockConnection();
            held.abort("it could not be started: " + FailureSummary.of(e));
            throw e;
        }
    }

    private void applyVariables() throws SQLException {
        try {
            held.variables().beforeStatement(claim, changesNext);
        } catch (SQLException | RuntimeException e) {
            held.unlockConnection();
            throw e;
        } finally {
            changesNext = VariableChange.NONE;
        }
    }

    @Override
    public void afterStatement() {
        if (held.holdsConnectionLock()) {
            super.afterStatement();
            held.unlockConnection();
        }
    }

    @Override
    public boolean hasEnded() {
        return !held.hasEnded() && super.hasEnded();
    }

    /**
     * Adds the reason to the failure of a statement that a rollback has cancelled, or left without its connection. The failure keeps
     * its class and SQLSTATE, which applications rely on.
     */
    public void explainIfEnded(SQLException failure) {
        if (held.hasEnded()) {
            failure.addSuppressed(held.conversation().refusal());
        }
    }

    /** The work's own outcome is recorded when the application ends it, as after any other abort. */
    @Override
    public BranchRefusedException onEndedExternally() {
        if (held.hasEnded()) {
            return held.conversation().refusal();
        }
        held.abort("it was ended by SQL");
        markEndedExternally();
        return Refusals.endedExternally(key());
    }

    @Override
    public void commit() throws SQLException {
        statements.close();
        boolean query = keep();
        LocalWork work = scope().branches().local().awaitsRetry() ? LocalWorkResolver.current() : LocalWork.UNKNOWN;
        scope().branches().local().recordJoin(id(), key().branch(), held.instance(), work);
        if (query) {
            scope().branches().local().recordQuery();
        }
        held.deferCallbacks(this);
        SagaContext.of(scope()).ifPresent(saga -> saga.guard(key().branch()));
    }

    /** Keeps the work in the held transaction, and returns whether it counts as a query. */
    private boolean keep() throws SQLException {
        if (!appearsReadOnly) {
            scope().enlistments().markWriting();
        }
        try {
            boolean query = scope().branches().local().countsQueries() && appearsReadOnly && hasOnlyRead();
            held.commitWork(this);
            return query;
        } catch (SQLException | RuntimeException e) {
            SqlConflicts.record(scope(), e);
            if (!FailureSummary.followsEarlierFailure(e)) {
                scope().failures().record("a local commit failed: " + FailureSummary.ofVote(e));
            }
            scope().branches()
                    .local()
                    .recordVote(
                            id(),
                            Vote.REFUSED,
                            LocalWorkResolver.current(),
                            "it could not be kept: " + SqlStates.describe(e));
            throw e;
        }
    }

    /** The server has given up the transaction since the call's savepoint, so only a failure of the call can save it. */
    private void recordFailedStatement(SQLException failure) {
        scope().branches()
                .setRollbackOnly(
                        AbortCode.ROLLED_BACK,
                        "a statement outside a local transaction failed, which ended the work in branch "
                                + key().branch()
                                + " (SQLSTATE " + failure.getSQLState() + "). To continue after such a failure, run the"
                                + " statement in a @Transactional method with @ToleratesRollback");
    }

    /** Ends a single statement. A query inside other work leaves it to that work whether the call has joined the branch. */
    public void endStatement() throws SQLException {
        boolean nestedQuery =
                isQuery() && !id().equals(key().branch()) && held.conversation().isNested(this);
        // A statement that an abort has cancelled is not the cause of that abort.
        openBranch().failure().filter(any -> !held.hasEnded()).ifPresent(this::recordFailedStatement);
        boolean query = keep();
        if (nestedQuery) {
            scope().branches().local().discard(id());
            return;
        }
        scope().branches().local().recordStatement(id(), key().branch(), held.instance());
        if (query) {
            scope().branches().local().recordQuery();
        }
    }

    private boolean hasOnlyRead() {
        held.lockConnection(this);
        try {
            return openBranch().hasOnlyRead(borrowed().connection());
        } finally {
            held.unlockConnection();
        }
    }

    @Override
    public void rollBack() throws SQLException {
        transaction().describeSelfConflict().ifPresent(scope()::setFailureHint);
        statements.close();
        try {
            if (!held.hasEnded()) {
                held.rollBackWork(this);
            }
        } catch (BranchRefusedException e) {
            if (!held.hasEnded()) {
                throw e;
            }
            LOG.debug(
                    "Could not undo work because the held transaction has ended, transaction={}, branch={}",
                    key().transaction(),
                    key().branch(),
                    e);
        } finally {
            recordRollback();
        }
    }

    /**
     * Keeps work that seems to only read, including any writes of its queries, because the server cannot report whether
     * a part of a transaction has written.
     */
    @Override
    public void onCloseWhileOpen() throws SQLException {
        if (appearsReadOnly) {
            commit();
            return;
        }
        if (scope().rules().joinsEveryStatement()) {
            // No later work counts as a retry of a write whose caller has seen no failure.
            scope().branches()
                    .setRollbackOnly(
                            AbortCode.ROLLED_BACK,
                            "a connection with auto-commit off was closed without a commit, which undid its write. Put"
                                    + " @Transactional on the method, or switch auto-commit on in the pool");
        }
        rollBack();
    }

    @Override
    public void onConnectionLost() {
        held.abort("the connection of its work was closed");
        recordRollback();
    }
}
