package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.CancelCause;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TimelineEvent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.AbortPrefix;
import dev.concordat.protocol.internal.CallCount;
import dev.concordat.protocol.internal.DisplayNames;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.protocol.internal.OutcomeMarker;
import dev.concordat.protocol.internal.ReceiptTotals;
import dev.concordat.protocol.internal.TurnPrefix;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A global transaction: its branches and its decision, which never changes. Thread-safe. */
final class Transaction {

    private final TransactionId id;
    private final @Nullable Instant deadline;
    private final Instant createdAt = Instant.now();
    private final Map<String, Branch> branches = new LinkedHashMap<>();
    private final Set<Branch> dispatched = new HashSet<>();
    private final List<Branch> uncounted = new ArrayList<>();
    private final Kind kind;
    private @Nullable String name;
    private @Nullable String initiator;
    private @Nullable String label;
    private @Nullable Decision decision;
    private @Nullable AbortReason reason;
    private @Nullable Instant decidedAt;
    private @Nullable String cause;
    private @Nullable Calls calls;
    private TurnProgress turn = TurnProgress.FIRST;

    enum Kind {
        ORDINARY,
        SAGA,
        /** A saga that may outlast {@code max-lifetime}, and so keeps no prepared branch beyond a turn. */
        LONG_SAGA
    }

    Transaction(TransactionId id, @Nullable String name, @Nullable Instant deadline, Kind kind) {
        this.kind = kind;
        this.id = id;
        this.name = name;
        this.deadline = deadline;
    }

    TransactionId id() {
        return id;
    }

    /** Adds the origin unless there is an initiator. A name that was given at the begin stays. */
    synchronized void addOrigin(@Nullable Origin origin) {
        addLabel(origin == null ? null : origin.label());
        if (origin != null && initiator == null) {
            initiator = origin.initiator();
            name = name == null ? origin.name() : name;
        }
    }

    synchronized Transaction addLabel(@Nullable String text) {
        label = label == null ? DisplayNames.label(text) : label;
        return this;
    }

    boolean isOverdue() {
        return deadline != null && Instant.now().isAfter(deadline);
    }

    synchronized @Nullable Decision decision() {
        return decision;
    }

    synchronized List<Branch> branches() {
        return List.copyOf(branches.values());
    }

    /** Adds a branch, and returns false if it was there already. */
    synchronized boolean enlist(Branch branch) {
        if (decision != null) {
            throw Problem.conflict("transaction-decided", "The transaction is already decided.");
        }
        if (branch.isStep() && kind == Kind.ORDINARY) {
            throw Problem.conflict("saga-conflict", "Only a saga has steps.");
        }
        requireCurrent(List.of(branch));
        requireOnlySteps(List.of(branch), turn);
        boolean isNew = !branches.containsKey(branch.id());
        merge(List.of(branch));
        return isNew;
    }

    /** Rejects the prepared branches of a long saga, except those of the running turn. */
    private void requireOnlySteps(List<Branch> added, TurnProgress progress) {
        if (kind == Kind.LONG_SAGA
                && added.stream()
                        .anyMatch(branch -> branch.isOpen()
                                && !branches.getOrDefault(branch.id(), branch).isStep()
                                && !(progress.running() && progress.owns(branch.id())))) {
            throw Problem.conflict(
                    "saga-conflict",
                    "A saga whose timeout exceeds max-lifetime can prepare only in the turn that commits it. Move the write"
                            + " there, or use @TccBranch, or a timeout of at most an hour.");
        }
    }

    /** Rejects the request of a cancelled turn, which lists one of that turn's branches. */
    synchronized void requireCurrent(List<Branch> listed) {
        if (kind == Kind.ORDINARY || decision == Decision.ABORT) {
            return;
        }
        for (Branch branch : listed) {
            boolean isKnown = branches.containsKey(branch.id());
            if (decision == null
                    ? turn.isStale(branch.id(), isKnown)
                    : !isKnown && TurnPrefix.turnOf(new BranchId(branch.id())) > 0) {
                throw Problem.turnCancelled();
            }
        }
    }

    synchronized void requireCommittable(List<Branch> listed) {
        requireCurrent(listed);
        if (decision == null) {
            if (turn.isCancelled()) {
                throw Problem.turnCancelled();
            }
            requireOnlySteps(listed, turn);
        }
    }

    synchronized TurnProgress turn() {
        return turn;
    }

    /** Starts the next turn, without the branches of a cancelled one. */
    synchronized void resume(long tokenBefore) {
        branches.keySet().removeIf(turn::cancels);
        turn = new TurnProgress(turn.number() + 1, true, tokenBefore, turn.lastCancelled());
    }

    synchronized void suspend(List<Branch> votes) {
        requireOnlySteps(Stream.concat(branches().stream(), votes.stream()).toList(), turn.suspended());
        merge(votes);
        turn = turn.suspended();
    }

    /** Marks the running turn as cancelled. Returns false instead if the saga has no earlier state to return to. */
    synchronized boolean cancelTurn(List<Branch> listed) {
        if (turn.number() == 0
                || branches().stream()
                        .anyMatch(branch -> !branch.isStep() && branch.vote() == null && !turn.owns(branch.id()))) {
            return false;
        }
        merge(listed.stream().filter(branch -> turn.owns(branch.id())).toList());
        turn = turn.cancelled();
        return true;
    }

    synchronized boolean isCancellingTurn() {
        return branches().stream().anyMatch(branch -> turn.cancels(branch.id()) && branch.isOpen());
    }

    /** Whether the lock with this token was acquired in a turn that has been undone. */
    synchronized boolean isUndone(long token) {
        return turn.isCancelled() && token > turn.tokenBefore() && !isCancellingTurn();
    }

    /** Returns the decision that applies to the branch: the transaction's, or abort in a cancelled turn. */
    synchronized @Nullable Decision decisionFor(Branch branch) {
        return decision == null && turn.cancels(branch.id()) ? Decision.ABORT : decision;
    }

    private List<Branch> decidedBranches() {
        return branches().stream().filter(branch -> decisionFor(branch) != null).toList();
    }

    /** Adds the branches of a commit or an abort. After the decision it only checks them against a commit. */
    synchronized void merge(List<Branch> listed) {
        if (decision == Decision.ABORT) {
            return;
        }
        Map<String, Branch> merged = new LinkedHashMap<>(branches);
        for (Branch branch : listed) {
            Branch existing = merged.putIfAbsent(branch.id(), branch);
            if (existing == null ? decision != null : !existing.agreesWith(branch)) {
                throw Problem.conflict("branch-conflict", "Branch " + branch.id() + " contradicts an earlier request.");
            }
        }
        if (merged.size() > Limits.MAX_BRANCHES) {
            throw new Problem(413, "too-large", "A transaction has at most " + Limits.MAX_BRANCHES + " branches.");
        }
        branches.putAll(merged);
        listed.forEach(
                branch -> Objects.requireNonNull(branches.get(branch.id())).recordVote(branch.vote()));
    }

    synchronized String issueTicket() {
        calls = new Calls();
        return calls.ticket();
    }

    synchronized boolean hasTicket(String ticket) {
        return calls != null && calls.ticket().equals(ticket);
    }

    /** Counts a call with the ticket once, and adds its branches. */
    synchronized void report(String call, List<Branch> listed, Map<BranchId, Long> receipts) {
        Calls reported = Objects.requireNonNull(calls);
        if (decision != null) {
            throw Problem.conflict("transaction-decided", "The transaction is already decided.");
        }
        if (!reported.contains(call)) {
            merge(listed);
            reported.add(call, receipts);
        }
    }

    synchronized void addUncounted(List<Branch> left) {
        uncounted.addAll(left);
    }

    /** Removes the branches of failed calls once there is a decision, and returns those that it does not list. */
    synchronized List<Branch> takeUncounted() {
        if (decision == null) {
            return List.of();
        }
        List<Branch> unlisted = uncounted.stream()
                .filter(branch -> !branches.containsKey(branch.id()))
                .toList();
        uncounted.clear();
        return unlisted;
    }

    /** Returns why a commit that expects this many calls must abort, if it must. Throws if the request decides nothing. */
    synchronized Optional<String> findMiscount(@Nullable Integer expected) {
        int reported = calls == null ? 0 : calls.count();
        if (expected == null ? reported == 0 || decision != null : decision == Decision.ABORT) {
            return Optional.empty();
        }
        if (expected == null) {
            throw Problem.invalid(CallCount.MISSING);
        }
        if (expected != reported && decision != null) {
            throw Problem.conflict("transaction-committed", CallCount.conflict(expected, reported));
        }
        if (calls == null && decision == null) {
            throw Problem.invalid("The transaction was begun without a context, so its calls are not counted.");
        }
        return expected == reported ? Optional.empty() : Optional.of(CallCount.mismatch(expected, reported));
    }

    /** Returns why the votes do not match the initiator's receipts, or those of the reported calls. */
    synchronized Optional<String> findMismatch(ReceiptTotals receipts) {
        ReceiptTotals totals = calls == null ? receipts : receipts.withReported(calls.receipts());
        return branches.values().stream()
                .flatMap(branch -> branch.findMismatch(totals).stream())
                .findFirst()
                .map(AbortPrefix.LOST_CALL::format);
    }

    /** Records why the transaction is about to be aborted, unless it is decided. */
    synchronized void setCause(String text) {
        cause = decision == null ? text : cause;
    }

    synchronized Optional<String> cause() {
        return Optional.ofNullable(cause);
    }

    synchronized Optional<String> refusal() {
        return branches.values().stream()
                .flatMap(branch -> branch.refusal().stream())
                .findFirst();
    }

    /** Decides to abort for the reason, or to commit without one. Returns false if the transaction was decided before. */
    synchronized boolean decide(Supplier<@Nullable AbortReason> findAbort) {
        if (decision != null) {
            return false;
        }
        AbortReason abort = findAbort.get();
        decision = abort == null ? Decision.COMMIT : Decision.ABORT;
        reason = abort;
        decidedAt = Instant.now();
        return true;
    }

    /** Returns the branches whose turn has come since the last call. */
    synchronized List<Branch> takeDue() {
        List<Branch> due = decidedBranches().stream()
                .filter(branch -> waitsFor(branch) == null && !dispatched.contains(branch))
                .toList();
        dispatched.addAll(due);
        return due;
    }

    /** Makes the branches with a hazard due again, and returns whether there are any. */
    synchronized boolean clearHazards() {
        List<Branch> hazards = branches().stream()
                .filter(branch -> branch.isOpen() && !branch.needsOrder())
                .toList();
        hazards.forEach(Branch::clearResult);
        hazards.forEach(dispatched::remove);
        return !hazards.isEmpty();
    }

    /** Whether a branch whose turn it is has not had an attempt yet. */
    synchronized boolean awaitsFirstAttempt() {
        return decidedBranches().stream().anyMatch(branch -> waitsFor(branch) == null && branch.awaitsFirstAttempt());
    }

    /** Synchronized with the queries that compare several branches. */
    synchronized void recordAttempt(Branch branch, BranchResult result) {
        branch.recordAttempt(result.result(), result.detail());
    }

    /** Returns the branch that must end before this step is cancelled; null if there is none. */
    private @Nullable String waitsFor(Branch step) {
        if (!isCancelledStep(step) || !step.isOpen()) {
            return null;
        }
        List<Branch> all = decidedBranches();
        return Stream.concat(
                        all.stream().skip(all.indexOf(step) + 1L).filter(this::isCancelledStep),
                        all.stream().filter(branch -> !branch.isStep()))
                .filter(Branch::isOpen)
                .map(Branch::id)
                .reduce((earlier, later) -> later)
                .orElse(null);
    }

    private boolean isCancelledStep(Branch branch) {
        Decision decided = decisionFor(branch);
        return decided != null && branch.isStep() && branch.order(decided) == Decision.ABORT;
    }

    /** Returns the outcome of a branch. A branch that a commit omits, or lists as read-only, has no work to commit. */
    synchronized Outcome outcome(String branch, @Nullable String participant) {
        Branch listed = branches.get(branch);
        if (decision == null && !turn.isStale(branch, listed != null)) {
            return Outcome.PENDING;
        }
        if (listed != null
                && isCancelledStep(listed)
                && listed.isOpen()
                && (waitsFor(listed) != null || !listed.needsOrder())) {
            return Outcome.PENDING;
        }
        return decision == Decision.COMMIT
                        && listed != null
                        && listed.vote() != null
                        && (listed.vote() != Vote.READ_ONLY || OutcomeMarker.isMarker(new BranchId(branch)))
                        && (participant == null || participant.equals(listed.participant()))
                ? Outcome.COMMIT
                : Outcome.ABORT;
    }

    /** Returns why a branch whose outcome is abort is cancelled. Only the branch's participant gets the text. */
    synchronized CancelCause cancelCause(String branch, @Nullable String participant) {
        if (reason == null) {
            return new CancelCause(decision == null ? CancelCause.TURN_FAILED : CancelCause.STEP_FAILED, null);
        }
        CancelCause found = CancelCause.ofAbort(AbortPrefix.of(reason).format(cause), false);
        Branch listed = branches.get(branch);
        return listed != null && (participant == null || participant.equals(listed.participant()))
                ? found
                : found.withoutText();
    }

    /** Returns the timeline, of which only the abort is kept. */
    private List<TimelineEvent> timeline() {
        return reason == null || decidedAt == null
                ? List.of()
                : List.of(new TimelineEvent(
                        decidedAt, "abort-decided", AbortPrefix.of(reason).format(cause)));
    }

    synchronized TransactionView view() {
        return new TransactionView(
                id.value(),
                name,
                initiator,
                status(),
                decision == null ? null : decision.wireName(),
                reason == null ? null : reason.wireName(),
                null,
                createdAt,
                deadline,
                decidedAt,
                null,
                branches.values().stream()
                        .map(branch -> branch.view(decisionFor(branch), waitsFor(branch)))
                        .toList(),
                timeline(),
                null,
                null,
                kind == Kind.ORDINARY ? null : Boolean.TRUE,
                label,
                null,
                null,
                null);
    }

    private String status() {
        if (decision == null) {
            return "active";
        }
        boolean open = branches.values().stream().anyMatch(Branch::isOpen);
        if (decision == Decision.COMMIT) {
            return open ? "committing" : "committed";
        }
        return open ? "aborting" : "aborted";
    }
}
