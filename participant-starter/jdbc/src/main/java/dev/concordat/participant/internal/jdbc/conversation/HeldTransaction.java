package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.FailureSummary;
import dev.concordat.participant.internal.jdbc.watch.SessionWatch;
import dev.concordat.participant.internal.transaction.branch.Conversation.VoteAction;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database transaction that stays open, with its connection, between the calls of a global transaction. A {@link ConversationLock}
 * admits one call at a time. Each unit of work except the first begins with a savepoint. Thread-safe.
 */
final class HeldTransaction {

    private static final Logger LOG = LoggerFactory.getLogger(HeldTransaction.class);

    private final HeldTransactions manager;
    private final BranchTransaction transaction;
    private final HeldConnection heldConnection;
    private final long startNanos = System.nanoTime();
    private final long deadline;

    private final ConversationLock conversationLock;
    private final HeldSavepoints savepoints;
    private final HeldVariables variables;
    private final HeldCallbacks callbacks;
    private final HeldVoter voter;

    /** Serializes requests for the vote. */
    private final ReentrantLock voteLock = new ReentrantLock();

    private volatile @Nullable Future<?> timer;

    HeldTransaction(
            HeldTransactions manager, BranchTransaction transaction, HeldConnection heldConnection, Duration timeLeft) {
        this.manager = manager;
        this.transaction = transaction;
        this.heldConnection = heldConnection;
        this.conversationLock = new ConversationLock(transaction);
        this.variables = new HeldVariables(transaction, heldConnection);
        this.savepoints = new HeldSavepoints(transaction, heldConnection, variables, conversationLock::usesSavepoint);
        this.callbacks = new HeldCallbacks(manager.callbacks());
        this.voter = new HeldVoter(transaction, heldConnection, variables);
        this.deadline = System.nanoTime() + timeLeft.toNanos();
    }

    BranchTransaction transaction() {
        return transaction;
    }

    BranchKey key() {
        return transaction.key();
    }

    BorrowedConnection borrowed() {
        return heldConnection.borrowed();
    }

    String instance() {
        return manager.instance();
    }

    HeldVariables variables() {
        return variables;
    }

    HeldSession session() {
        return heldConnection.session();
    }

    /** Rejects a lost call or a cancelled method of an earlier turn of a saga. The turn that began this branch does not know of it. */
    void checkSagaTurn(BranchScope scope) {
        BranchId call = scope.branches()
                .ownBranch()
                .or(() -> SagaContext.of(scope).flatMap(SagaContext::resumptionPrefix))
                .orElse(key().branch());
        if (SagaContext.of(scope).isPresent() && StepIds.turnOf(call) < StepIds.turnOf(key().branch())) {
            throw conversationLock.refusal("call " + call + " belongs to an earlier turn of the saga");
        }
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    Duration timeLeft() {
        return Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
    }

    boolean hasEnded() {
        return conversationLock.hasEnded();
    }

    boolean isRestartable() {
        return conversationLock.isRestartable();
    }

    ConversationLock conversation() {
        return conversationLock;
    }

    /** Sets the scheduled task that ends the transaction at its timeout. */
    void setTimer(Future<?> timeoutTask) {
        timer = timeoutTask;
    }

    void cancelTimer() {
        Future<?> timeoutTask = timer;
        if (timeoutTask != null) {
            timeoutTask.cancel(false);
        }
    }

    /** Waits for access and begins the work. The access lasts until {@link #commitWork} or {@link #rollBackWork}. */
    void begin(HeldWork work) throws SQLException {
        CallEnlistment enlistment =
                conversationLock.acquire(work, call -> new CallEnlistment(this, work.scope(), call, callbacks.count()));
        try {
            lockConnection(work);
            try {
                String savepoint = work.isSingleStatement() && enlistment.hasBegun()
                        ? savepoints.share(enlistment.savepoint())
                        : savepoints.begin(manager.sessionMark(), work.isReadOnly());
                enlistment.recordStart(savepoint, savepoints.isReadOnlyEnforced());
                work.recordStart(savepoint, conversationLock.nestedCommitCount());
            } finally {
                unlockConnection();
            }
        } catch (SQLException | RuntimeException e) {
            abort("it could not be started: " + FailureSummary.of(e));
            throw e;
        }
    }

    /**
     * Waits until no nested call is active in this work, and then for exclusive use of the connection. A nested call
     * also blocks between two of its local transactions, because it may still be undone together with all later work.
     */
    void lockConnection(HeldWork work) {
        while (true) {
            conversationLock.awaitAccess(work);
            heldConnection.lock();
            if (conversationLock.hasEnded()) {
                heldConnection.unlock();
                throw conversationLock.refusal();
            }
            // A nested call that entered before the connection was free sets its savepoint next, and this statement
            // would come after that savepoint.
            if (conversationLock.hasAccess(work)) {
                return;
            }
            heldConnection.unlock();
        }
    }

    /** Inspects the connection, or {@code own} if it has been released or may have another schema by now. */
    <T extends @Nullable Object, E extends Throwable> T inspect(Connection own, Inspection<T, E> inspection) throws E {
        heldConnection.lock();
        try {
            if (!hasEnded() && session().schemaChanges().get() == 0) {
                return inspection.apply(heldConnection.connection());
            }
        } finally {
            heldConnection.unlock();
        }
        return inspection.apply(own);
    }

    boolean holdsConnectionLock() {
        return heldConnection.isLockedByCurrentThread();
    }

    void unlockConnection() {
        heldConnection.unlock();
    }

    /**
     * Leaves the savepoints of finished nested work to the release of the enclosing one. Releasing them would destroy a
     * savepoint that the application sets now, or fail if it destroys them now. Requires the connection.
     */
    void beforeApplicationSavepoint() {
        transaction.openBranch().beforeSavepoint();
        savepoints.forgetFinished();
    }

    /** Completes the work successfully and keeps its changes in the held transaction. */
    void commitWork(HeldWork work) throws SQLException {
        boolean kept = false;
        lockConnection(work);
        try {
            if (transaction.openBranch().hasEnded()) {
                work.markEndedExternally();
                abort("it was ended by SQL");
                throw conversationLock.refusal();
            }
            Optional<SQLException> failure = transaction.openBranch().failure();
            if (failure.isPresent() && !work.isSingleStatement()) {
                work.onRollback();
                rollBackTo(work.savepoint());
                throw failure.get();
            }
            variables.beforeCommit(work.claim());
            savepoints.complete();
            kept = !work.isQuery();
        } finally {
            unlockConnection();
            work.claim().end();
            conversationLock.release(work, kept);
        }
    }

    /** Rolls back the work and keeps all earlier changes. */
    void rollBackWork(HeldWork work) throws SQLException {
        lockConnection(work);
        try {
            work.onRollback();
            rollBackTo(work.savepoint());
        } finally {
            unlockConnection();
            work.claim().end();
            conversationLock.release(work, false);
        }
    }

    /** Rolls back to the savepoint. If the work cannot be undone separately, rolls back the whole transaction. */
    private void rollBackTo(@Nullable String savepoint) throws SQLException {
        if (savepoint == null) {
            abort("the work that began it was rolled back", !conversationLock.hasIncomingCalls());
            return;
        }
        Optional<SQLException> failure = transaction.openBranch().failure();
        try {
            savepoints.rollBackTo(savepoint);
        } catch (SQLException e) {
            abort("work in it could not be undone: " + FailureSummary.of(failure.orElse(e)));
            // After a conflict, MySQL has dropped all savepoints. Spring would report that instead of the conflict.
            if (failure.isEmpty()) {
                throw e;
            }
        }
    }

    /** Defers the work's after-commit callbacks until the global outcome is known. */
    void deferCallbacks(HeldWork work) {
        callbacks.defer(key().withBranch(work.id()));
    }

    void leave(CallEnlistment enlistment, HeldEnlistment.Outcome outcome) {
        boolean keepWork = outcome == HeldEnlistment.Outcome.KEPT;
        if (outcome == HeldEnlistment.Outcome.ABORTED) {
            abort("the global transaction is rollback-only");
        } else if (conversationLock.hasActiveWork(enlistment)) {
            abort("a call returned while its local transaction was still open");
        } else if (!keepWork && !conversationLock.hasEnded()) {
            rollBackCall(enlistment);
        }
        conversationLock.leave(enlistment, keepWork);
    }

    private void rollBackCall(CallEnlistment enlistment) {
        heldConnection.lock();
        try {
            if (!conversationLock.hasEnded() && enlistment.hasBegun()) {
                rollBackTo(enlistment.savepoint());
            }
        } catch (SQLException e) {
            LOG.debug(
                    "Could not undo work in a held transaction, transaction={}, branch={}",
                    key().transaction(),
                    key().branch(),
                    e);
        } finally {
            heldConnection.unlock();
        }
        callbacks.rollBackTo(enlistment.initialDeferredCount());
    }

    /** Returns the vote, which is the same for every request. */
    VoteOutcome vote() {
        voteLock.lock();
        try {
            VoteAction action = conversationLock.requestVote();
            if (action instanceof VoteAction.Voted previous) {
                return withReceipts(previous.vote());
            }
            VoteOutcome result = voter.execute(action, this::timeLeft, this::withReceipts);
            Vote vote = result.vote();
            conversationLock.recordVote(vote);
            manager.onEnd(this, vote, callbacks.keys(), HeldState.Voted.INSTANCE);
            return result;
        } finally {
            voteLock.unlock();
        }
    }

    /** Votes at a coordinator's request. The log is then the only place with the server's message. */
    VoteOutcome voteOnRequest() {
        VoteOutcome outcome = vote();
        voter.logFailure();
        return outcome;
    }

    /** Returns why the vote failed, with the server's message, which the vote itself lacks. */
    Optional<String> voteFailure() {
        return voter.failure();
    }

    /** Adds the sum of the receipts to a prepared vote. */
    VoteOutcome withReceipts(Vote vote) {
        return new VoteOutcome(
                vote, vote == Vote.PREPARED ? ReceiptsHeader.voteDetail(conversationLock.receipts()) : null);
    }

    /** Rolls back the transaction unless its vote has been requested. Any active work in it fails. */
    void abort(String reason) {
        abort(reason, !savepoints.hasBegun());
    }

    private void abort(String reason, boolean noWorkLost) {
        end(noWorkLost ? new HeldState.Abandoned(reason) : new HeldState.Aborted(reason));
    }

    /** Like {@link #abort(String)}, because the instance is shutting down. */
    void stop() {
        end(new HeldState.Stopped());
    }

    /** Like {@link #abort(String)}, to break this cycle of waiting transactions. */
    void abortAsVictim(String cycle) {
        end(new HeldState.Deadlocked(cycle));
    }

    /** Like {@link #abort(String)}, because its server is gone. It does not block. */
    void abandon() {
        end(new HeldState.Aborted(SessionWatch.REPLACED), heldConnection::abandon);
    }

    private void end(HeldState.Ended end) {
        end(end, heldConnection::rollBack);
    }

    private void end(HeldState.Ended end, Runnable releaseConnection) {
        if (conversationLock.end(end)) {
            releaseConnection.run();
            manager.onEnd(this, null, callbacks.keys(), end);
        }
    }

    @Override
    public String toString() {
        return "branch " + key().branch() + " of " + key().transaction();
    }
}
