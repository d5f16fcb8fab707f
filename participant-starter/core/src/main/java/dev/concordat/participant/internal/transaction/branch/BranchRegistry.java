package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.LeftOut;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Lost;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Missing;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Open;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptTotals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Determines how one context ends: whether it can commit, and with which branch list. The branches are recorded through
 * {@link #local()} and {@link #calls()}. Once {@linkplain #seal() sealed}, the registry accepts no more work, so no branch can
 * join after the decision. Thread-safe: it is the one lock for all its parts, so sealing is atomic with every recording.
 */
public final class BranchRegistry {

    /** Stands for the {@link #reachedBranches} of a call that may have reached any. */
    public static final List<String> ANY_BRANCH = List.of(HeldBranches.ANY);

    private final @Nullable BranchId ownBranch;
    private final long turn;
    private final BranchIdGenerator ids;
    private final ParticipantName self;
    private final Map<BranchId, RegisteredBranch> branches = new LinkedHashMap<>();
    private final HeldBranches held = new HeldBranches();
    private final RollbackOnlyCauses causes = new RollbackOnlyCauses();
    private final RolledBackWork rolledBackWork;
    private final BranchLifecycle lifecycle;
    private final LocalBranches localBranches;
    private final CallBranches calls;

    private boolean decisionRequired;
    private boolean twoPhaseRequired;
    private boolean failed;
    private boolean receiptsChecked;
    private volatile boolean locked;

    private BranchRegistry(
            @Nullable BranchId ownBranch, @Nullable BranchId prefix, ParticipantName self, boolean toleratesLostCalls) {
        this.ownBranch = ownBranch;
        this.turn = prefix == null ? 0 : StepIds.turnOf(prefix);
        this.ids = new BranchIdGenerator(prefix);
        this.self = self;
        this.rolledBackWork = new RolledBackWork(self, branches);
        this.lifecycle = new BranchLifecycle(ownBranch, ids, branches, causes, held);
        this.localBranches = new LocalBranches(this, self, branches, lifecycle, held, rolledBackWork, causes);
        this.calls = new CallBranches(this, lifecycle, branches, held, causes, toleratesLostCalls);
    }

    /** Creates the registry of an initiator. */
    public static BranchRegistry ofInitiator(ParticipantName self, boolean toleratesLostCalls) {
        return new BranchRegistry(null, null, self, toleratesLostCalls);
    }

    /** Creates the registry of an initiator that resumes a saga. The prefix keeps its ids apart from those of earlier requests. */
    public static BranchRegistry ofResumedSaga(
            BranchId prefix, List<BranchId> heldEarlier, ParticipantName self, boolean toleratesLostCalls) {
        BranchRegistry registry = new BranchRegistry(null, prefix, self, toleratesLostCalls);
        registry.held.resume(prefix, heldEarlier);
        return registry;
    }

    /** Creates the registry of an incoming call that runs in branch {@code ownBranch}. */
    public static BranchRegistry ofCall(BranchId ownBranch, ParticipantName self) {
        return new BranchRegistry(ownBranch, ownBranch, self, false);
    }

    /** Returns the branches of this context's local transactions. */
    public LocalBranches local() {
        return localBranches;
    }

    /** Returns the branches of this context's outgoing calls. */
    public CallBranches calls() {
        return calls;
    }

    /** See {@link StepIds#turnOf}. It is zero outside sagas. */
    public long turn() {
        return turn;
    }

    /** Returns the branch that this context runs in; empty for an initiator. */
    public Optional<BranchId> ownBranch() {
        return Optional.ofNullable(ownBranch);
    }

    /**
     * Estimates from the branch ids how many branches the transaction already has, including those that left no work.
     */
    public synchronized int priorBranchCount() {
        return lifecycle.count() + ids.priorBranchCount();
    }

    /** Sets an action that runs on the opening thread whenever a branch or a call is opened. */
    public synchronized void setOpenListener(Consumer<BranchId> action) {
        lifecycle.setOpenListener(action);
    }

    /** Returns the local transactions and calls that have not ended. */
    public synchronized List<BranchId> openBranches() {
        return branches.keySet().stream()
                .filter(branch -> branches.get(branch) instanceof Open)
                .toList();
    }

    /** Whether this local transaction or call may have left work that a commit would keep. */
    public synchronized boolean hasWork(BranchId branch) {
        RegisteredBranch state = branches.get(branch);
        return state instanceof Open
                || state instanceof RegisteredBranch.Joined
                || lifecycle.isMerged(branch)
                || (state instanceof RegisteredBranch.Voted voted && voted.vote() == Vote.PREPARED)
                || calls.hasWork(branch);
    }

    /** Counts the work so far that a commit would keep or that was refused. The count never decreases. */
    public synchronized int workCount() {
        return localBranches.workCount() + calls.workCount();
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
        if (!local
                || isSealed()
                || causes.first().isPresent()
                || !rolledBackWork.isEmpty()
                || !list().hasWorkOnlyIn(branch)) {
            return false;
        }
        localBranches.recordHeldVote(branch, Vote.READ_ONLY, null, false);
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

    /** Returns the ids of the held branches in which this call may have left work. */
    public synchronized Collection<String> reachedBranches() {
        return held.reached(isSealed(), failed);
    }

    /** Records that this call repeats another execution, whose work in the {@link #reachedBranches} must therefore not commit. */
    public synchronized void replaceExecution(Collection<String> reached) {
        held.recordFailedWork(reached);
    }

    /** Marks the transaction rollback-only. The first reason is kept. */
    public synchronized void setRollbackOnly(AbortCause cause) {
        causes.add(cause);
    }

    public void setRollbackOnly(AbortCode reason, String detail) {
        setRollbackOnly(new AbortCause(reason, detail));
    }

    /**
     * Marks the whole global transaction rollback-only. Unlike after {@link #setRollbackOnly(AbortCause)}, a caller
     * cannot treat this call as failed and commit without it. The first cause is kept.
     */
    public synchronized void setGlobalRollbackOnly(AbortCause cause) {
        causes.addGlobal(cause);
    }

    /** Returns the cause that the response must pass to the caller, if {@link #setGlobalRollbackOnly} was called. */
    public synchronized Optional<AbortCause> globalAbortCause() {
        return causes.global();
    }

    /** Returns the reason why the transaction is rollback-only, if it is. */
    public synchronized Optional<AbortCause> rollbackCause() {
        return causes.first();
    }

    /** Whether the context is rollback-only, or has rolled back a local transaction that it has not retried. */
    public synchronized boolean hasFailed() {
        return causes.first().isPresent() || rolledBackWork.awaitsRetry();
    }

    /** Whether the context or its calls have done or attempted work, apart from its own successful work in held branches. */
    public synchronized boolean hasAttemptedOtherWork() {
        return hasFailed()
                || localBranches.wasAnyRefused()
                || !localBranches.prepared().isEmpty()
                || calls.workCount() > 0
                || calls.wasAnyUndone();
    }

    /** Whether work or a call of this context has reached a held branch. */
    public synchronized boolean hasSeenHeldBranch() {
        return held.wasAnySeen();
    }

    /** Whether the registry accepts no more work. */
    public synchronized boolean isSealed() {
        return lifecycle.isSealed();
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
        if (lifecycle.exceedsBranchLimit()) {
            causes.add(ExceededLimit.branches());
        }
        rolledBackWork.reportTo(causes);
        branches.forEach((branch, state) -> {
            if ((state instanceof Lost && !calls.isUnconnected(branch)) || lifecycle.isOpenCall(branch)) {
                held.recordLostCall();
            }
        });
        held.findFailedWork(ownBranch != null || receiptsChecked).ifPresent(causes::add);
        lifecycle.seal();
    }

    /** Seals the registry and returns the header that a participant sends to its caller in a successful response. */
    public synchronized BranchesHeader sealAndReport() {
        seal();
        String refusal = causes.first()
                .map(cause -> ownBranch != null && branches.get(ownBranch) instanceof Missing missing
                        ? rolledBackWork.describe(missing)
                        : cause.detail())
                .orElse(null);
        return new BranchReport(ownBranch, list(), locked).ofSuccess(refusal, hasLeftOutBranches());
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
        failed = true;
        BranchesHeader header = new BranchReport(ownBranch, list(), locked).ofFailure(rolledBack);
        causes.addIfTryRemains(header);
        return header;
    }

    /** Seals the registry and determines how the initiator completes the transaction. */
    public synchronized CompletionIntent sealForCompletion() {
        seal();
        return list().completionIntent(causes.first().orElse(null));
    }

    /** Makes a commit name this instance for the held branches that it has prepared. */
    public synchronized CompletionIntent withPreparers(CompletionIntent intent) {
        return intent instanceof CompletionIntent.Commit commit
                ? new CompletionIntent.Commit(
                        commit.branches().stream().map(held::withPreparer).toList())
                : intent;
    }

    /** Returns, for the held branches whose total is known, the sum of the receipts that this context has accepted. */
    public synchronized Map<BranchId, Long> receipts() {
        return held.totals();
    }

    /** Returns what the votes of the held branches must match. */
    public synchronized ReceiptTotals receiptsForCommit() {
        return held.totalsForCommit();
    }

    /** Records that the coordinators will compare the votes with {@link #receipts}. */
    public synchronized void markReceiptsChecked() {
        receiptsChecked = true;
    }

    /** Whether a branch may be prepared that a commit does not include, here or in a nested call. */
    public synchronized boolean hasLeftOutBranches() {
        return calls.mayHaveUnnamedBranches() || !leftOutIds().isEmpty();
    }

    /** Whether this sealed registry reports failed work in held branches. A lost call counts only in a conversation. */
    public synchronized boolean reportsFailedWork(boolean conversation) {
        return conversation ? held.notice(ownBranch).isPresent() : held.namesFailedBranch();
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

    public ParticipantName participant() {
        return self;
    }

    /** Returns the held branches that successful work has reported so far. */
    public synchronized List<BranchRequest> heldBranches() {
        return held.requests();
    }

    /** Returns every branch that may be prepared and whose participant is known, with those of failed calls last. */
    public synchronized List<BranchRequest> branchesToAbort() {
        return list().branchesToAbort();
    }

    private BranchList list() {
        return new BranchList(self, branches, held, decisionRequired || calls.mayHaveUnnamedBranches());
    }
}
