package dev.concordat.participant.internal.branch;

import dev.concordat.participant.internal.branch.RegisteredBranch.LeftOut;
import dev.concordat.participant.internal.branch.RegisteredBranch.Lost;
import dev.concordat.participant.internal.branch.RegisteredBranch.Missing;
import dev.concordat.participant.internal.branch.RegisteredBranch.Responded;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records the branches that one context has opened and their states, from which the branch list is built. Once
 * {@linkplain #seal() sealed}, the registry accepts no more work, so no branch can join after the decision.
 * Thread-safe: it is the lock for its parts, which open and close branches, record local results and responses, track
 * missing work and build the lists.
 */
public final class BranchRegistry {

    private final @Nullable BranchId ownBranch;
    private final BranchIdGenerator ids;
    private final ParticipantName self;
    private final boolean toleratesLostCalls;
    private final Map<BranchId, RegisteredBranch> branches = new LinkedHashMap<>();
    private final HeldBranches held = new HeldBranches();
    private final AbortCauses causes = new AbortCauses();
    private final CallResponses responses = new CallResponses(branches, held, causes);
    private final MissingWork missingWork;
    private final BranchLifecycle lifecycle;
    private final LocalResults localResults;

    private int workCount;
    private boolean decisionRequired;
    private boolean twoPhaseRequired;
    private volatile boolean locked;

    private BranchRegistry(
            @Nullable BranchId ownBranch, @Nullable BranchId prefix, ParticipantName self, boolean toleratesLostCalls) {
        this.ownBranch = ownBranch;
        this.ids = new BranchIdGenerator(prefix);
        this.self = self;
        this.missingWork = new MissingWork(self, branches);
        this.toleratesLostCalls = toleratesLostCalls;
        this.lifecycle = new BranchLifecycle(ownBranch, ids, branches, causes, this::list);
        this.localResults = new LocalResults(self, branches, lifecycle, held, missingWork, causes);
    }

    /** Creates the registry of an initiator. */
    public static BranchRegistry ofInitiator(ParticipantName self, boolean toleratesLostCalls) {
        return new BranchRegistry(null, null, self, toleratesLostCalls);
    }

    /** Creates the registry of an initiator that resumes a saga. The prefix keeps its ids apart from those of earlier requests. */
    public static BranchRegistry ofResumedSaga(BranchId prefix, ParticipantName self, boolean toleratesLostCalls) {
        return new BranchRegistry(null, prefix, self, toleratesLostCalls);
    }

    /** Creates the registry of an incoming call that runs in branch {@code ownBranch}. */
    public static BranchRegistry ofCall(BranchId ownBranch, ParticipantName self) {
        return new BranchRegistry(ownBranch, ownBranch, self, false);
    }

    /** Returns the branch that this context runs in; empty for an initiator. */
    public Optional<BranchId> ownBranch() {
        return Optional.ofNullable(ownBranch);
    }

    /**
     * Estimates from the branch ids how many branches the transaction already has, including those that left no work.
     */
    public synchronized int priorBranchCount() {
        return branches.size() + ids.priorBranchCount();
    }

    /** Sets an action that runs on the opening thread whenever a branch or a call is opened. */
    public synchronized void setOpenListener(Runnable action) {
        lifecycle.setOpenListener(action);
    }

    /** Counts the work so far that a commit would keep or that was refused. The count never decreases. */
    public synchronized int workCount() {
        return workCount;
    }

    /**
     * Records that a local transaction's statement was refused enlistment. If that transaction is rolled back, its work
     * counts as missing, as if it had been enlisted.
     */
    public synchronized void recordRefusal() {
        workCount++;
    }

    /** Assigns a branch id to a local transaction: the context's own branch first, then its children. */
    public synchronized BranchId openLocal() {
        return lifecycle.openLocal();
    }

    /**
     * Assigns a branch id to a local transaction in one of several databases. The id ends with the database tag, so a
     * duplicated request that is routed to different databases yields two branches, and the caller lists only the one
     * whose response it received.
     */
    public synchronized BranchId openLocalIn(String databaseTag) {
        return lifecycle.openLocalIn(databaseTag);
    }

    /**
     * Returns the untagged id that the caller assigned to this branch. The caller could not know the database, so it
     * may have aborted the branch under that id before the branch existed. Empty if this context generated the id.
     */
    public Optional<BranchId> callerAssignedId(BranchId branch, String databaseTag) {
        return ownBranch().filter(name -> branch.value().equals(name.value() + "." + databaseTag));
    }

    /** Assigns a branch id to a call to another participant. */
    public synchronized BranchId openCall() {
        twoPhaseRequired = true;
        return lifecycle.openCall();
    }

    /** Records the vote of a local transaction about which nothing else is known. */
    public synchronized void recordVote(BranchId branch, Vote vote) {
        recordVote(branch, vote, LocalWork.UNKNOWN, "it could not be prepared");
    }

    /**
     * Records the vote of a local transaction.
     *
     * @param cause the reason for the refusal; ignored for other votes
     */
    public synchronized void recordVote(BranchId branch, Vote vote, LocalWork work, String cause) {
        localResults.recordVote(branch, vote, work, cause);
        if (vote == Vote.PREPARED) {
            workCount++;
        }
    }

    /**
     * Records that a local transaction was abandoned after only reading. It does not count as missing work, and it may
     * outlive the global transaction.
     */
    public synchronized void recordReadOnlyClose(BranchId branch) {
        if (!isSealed()) {
            recordVote(branch, Vote.READ_ONLY);
        }
    }

    /**
     * Records that a local transaction ended and that its work is now part of a branch that this instance holds open.
     *
     * @param heldBranch id of the held branch: {@code branch} itself, or the id from an earlier call
     */
    public synchronized void recordJoin(BranchId branch, BranchId heldBranch, String instance, LocalWork work) {
        localResults.recordJoin(branch, heldBranch, instance, work);
        workCount++;
    }

    /**
     * Records the vote of a branch that this process held open for this context.
     *
     * @param cause the reason for the refusal; ignored for other votes
     */
    public synchronized void recordHeldVote(BranchId branch, Vote vote, @Nullable String cause) {
        localResults.recordHeldVote(branch, vote, cause);
    }

    /** Records the rollback of a local transaction about which nothing else is known. */
    public synchronized void recordRollback(BranchId branch) {
        recordRollback(branch, LocalWork.UNKNOWN);
    }

    /** Records that the application rolled back a local transaction, so a global commit would lack its work. */
    public synchronized void recordRollback(BranchId branch, LocalWork work) {
        localResults.recordRollback(branch, work);
    }

    /** Like {@link #recordRollback(BranchId, LocalWork)}, for work that may have ended before it became a branch. */
    public synchronized void recordRollback(LocalWork work) {
        if (!isSealed()) {
            missingWork.add(work);
        }
    }

    /** Records a local branch whose work failed and may have left something behind, so that it must receive an abort. */
    public synchronized void recordLocalFailure(BranchId branch, LocalWork work) {
        localResults.recordFailure(branch, work);
    }

    /** Whether there is rolled-back work that a later retry may still replace. */
    public synchronized boolean hasMissingWork() {
        return !missingWork.isEmpty();
    }

    /** Records the commit of a local transaction that may not have become a branch. */
    public synchronized void recordLocalCommit(LocalWork work) {
        if (!isSealed()) {
            missingWork.clearRetriedBy(work);
        }
    }

    /**
     * Records the branches that a successful response reported.
     *
     * @throws IllegalArgumentException if one of them is neither the call's branch nor nested under it
     */
    public synchronized void recordResponse(BranchId call, BranchesHeader header) {
        CallResponses.requireNestedIn(call, header);
        lifecycle.close(call, new Responded());
        recordLocks(header);
        workCount += responses.recordSuccess(header);
    }

    /**
     * Records an error response. The call contributes no work: its branches are left out of a commit, regardless of
     * their votes.
     *
     * @throws IllegalArgumentException if one of them is neither the call's branch nor nested under it
     */
    public synchronized void recordErrorResponse(BranchId call, BranchesHeader header) {
        CallResponses.requireNestedIn(call, header);
        lifecycle.close(call, new Responded());
        recordLocks(header);
        responses.recordFailure(header);
    }

    private void recordLocks(BranchesHeader header) {
        for (BranchesHeader.Entry entry : header.branches()) {
            if (entry.isLocked()) {
                markLocked();
            }
        }
    }

    /** Records a call whose response is not needed, such as a hedged attempt that lost. A commit leaves its work out. */
    public synchronized void recordAbandonedCall(BranchId call, @Nullable ParticipantName participant) {
        if (!isSealed()) {
            lifecycle.close(call, new Lost(participant, true));
        }
    }

    /** Records that a call ended without a usable response. */
    public synchronized void recordLostCall(BranchId call, @Nullable ParticipantName participant, String detail) {
        if (isSealed()) {
            return;
        }
        lifecycle.close(call, new Lost(participant, false));
        if (!toleratesLostCalls) {
            setRollbackOnly("lost-call", detail);
        }
    }

    /**
     * Makes the initiator request a decision even if no branch is prepared, because the transaction may hold locks at the
     * coordinators. A callee reports this like a prepared branch that it cannot name.
     */
    public synchronized void requireDecision() {
        decisionRequired = true;
    }

    /** Rules out a one-phase commit, because another process may know the id or more work will follow. */
    public synchronized void requireTwoPhaseCommit() {
        twoPhaseRequired = true;
    }

    /**
     * Seals the registry if this open or held branch has all the work and no other process can decide the transaction.
     * The branch then needs no decision, and the caller commits it. Changes nothing if it returns false.
     */
    public synchronized boolean trySealForOnePhase(BranchId branch) {
        boolean local = ownBranch == null && !twoPhaseRequired && !decisionRequired && !locked;
        if (!local || isSealed() || causes.first().isPresent() || hasMissingWork() || !list().hasWorkOnlyIn(branch)) {
            return false;
        }
        localResults.recordHeldVote(branch, Vote.READ_ONLY, null);
        seal();
        return true;
    }

    /** Records that a transaction lock was acquired in this context. The response reports it to the caller. */
    public void markLocked() {
        locked = true;
    }

    /** Whether this context, or a call that it made, has acquired a transaction lock. */
    public boolean hasLocked() {
        return locked;
    }

    /** Marks the transaction rollback-only. The first reason is kept. */
    public synchronized void setRollbackOnly(String reason, String detail) {
        causes.add(reason, detail);
    }

    /**
     * Marks the whole global transaction rollback-only. Unlike after {@link #setRollbackOnly(String, String)}, a caller
     * cannot treat this call as failed and commit without it. The first cause is kept.
     */
    public synchronized void setGlobalRollbackOnly(AbortCause cause) {
        causes.addGlobal(cause);
    }

    /** Returns the cause that the response must pass to the caller, if {@link #setGlobalRollbackOnly} was called. */
    public synchronized Optional<AbortCause> globalAbortCause() {
        return causes.global();
    }

    /** Records a human-readable problem, which is added to the abort message if work is missing at the end. */
    public synchronized void recordProblem(String problem) {
        missingWork.recordProblem(problem);
    }

    /** Returns the reason why the transaction is rollback-only, if it is. */
    public synchronized Optional<AbortCause> rollbackCause() {
        return causes.first();
    }

    /** Whether the registry accepts no more work. */
    public synchronized boolean isSealed() {
        return lifecycle.isSealed();
    }

    /** Whether this branch id belongs to a call that is still in flight. */
    public synchronized boolean isOpenCall(BranchId branch) {
        return lifecycle.isOpenCall(branch);
    }

    /** Whether no branch or call has been opened so far. */
    public synchronized boolean isEmpty() {
        return branches.isEmpty();
    }

    /**
     * Closes the registry to further work. A branch that is still open can no longer vote and makes the transaction
     * rollback-only. So does a local transaction whose work is missing and was not retried successfully.
     */
    public synchronized void seal() {
        if (list().exceedsBranchLimit()) {
            causes.add(ExceededLimit.branches());
        }
        if (!held.isEmpty() && branches.values().stream().anyMatch(Lost.class::isInstance)) {
            setRollbackOnly(
                    "lost-call",
                    "a call ended without a usable response, and it may have written in a"
                            + " held local transaction, from which its work cannot be removed");
        }
        missingWork.reportTo(causes);
        lifecycle.seal();
    }

    /** Seals the registry and returns the header that a participant sends to its caller in a successful response. */
    public synchronized BranchesHeader sealAndReport() {
        seal();
        String refusal = causes.first()
                .map(cause -> ownBranch != null && branches.get(ownBranch) instanceof Missing missing
                        ? missingWork.describe(missing)
                        : cause.detail())
                .orElse(null);
        return new BranchReport(ownBranch, list(), locked).ofSuccess(refusal, hasLeftOutBranches());
    }

    /** Returns this context's local branches that are prepared. */
    public synchronized List<BranchId> preparedBranches() {
        return lifecycle.prepared();
    }

    /**
     * Seals the registry and returns the header that a participant sends to its caller in an error response. The header
     * has no vote that could be committed. Branches that may still be prepared are listed as refused, so that an abort
     * reaches them.
     *
     * @param rolledBack the context's local branches that are definitely rolled back
     */
    public synchronized BranchesHeader sealAndReportFailure(Collection<BranchId> rolledBack) {
        seal();
        return new BranchReport(ownBranch, list(), locked).ofFailure(rolledBack);
    }

    /** Seals the registry and determines how the initiator completes the transaction. */
    public synchronized CompletionIntent sealForCompletion() {
        seal();
        return list().completionIntent(causes.first().orElse(null));
    }

    /** Whether a branch may be prepared that a commit does not include, here or in a nested call. */
    public synchronized boolean hasLeftOutBranches() {
        return responses.hasLeftOut() || !leftOutIds().isEmpty();
    }

    /** Returns the ids of the lost calls and of the known branches that a commit does not include. */
    public synchronized List<String> leftOutIds() {
        List<String> ids = new ArrayList<>();
        branches.forEach((branch, state) -> {
            if (state instanceof Lost || state instanceof LeftOut) {
                ids.add(branch.value());
            }
        });
        held.leftOut().forEach(branch -> ids.add(branch.branch()));
        return ids;
    }

    /** Returns every branch that may be prepared and whose participant is known, with those of failed calls last. */
    public synchronized List<BranchRequest> branchesToAbort() {
        return list().branchesToAbort();
    }

    private BranchList list() {
        return new BranchList(self, branches, held, decisionRequired || responses.hasLeftOut());
    }
}
