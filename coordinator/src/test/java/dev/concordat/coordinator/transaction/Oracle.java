package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.Outcome;
import dev.concordat.protocol.TransactionId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Records every decision and reply of a run, and detects the first that contradicts another. */
public final class Oracle {

    private final ModelParticipants participants;
    private final Map<TransactionId, Decided> decisions = new TreeMap<>();
    private final Map<TransactionId, Set<BranchId>> reportedAborts = new TreeMap<>();
    private final Map<TransactionId, Decision> reported = new TreeMap<>();
    private final Set<TransactionId> forgotten = new TreeSet<>();
    private final Set<TransactionId> remembered = new TreeSet<>();
    private LogTime lostUntil = LogTime.ZERO;

    public Oracle(ModelParticipants participants) {
        this.participants = participants;
    }

    /**
     * Records that all nodes were lost and a new cluster started from a backup. Earlier replies stay true. For a
     * transaction missing from the backup, the only allowed reply is that its decision is no longer known; transactions
     * in the backup are known again.
     */
    void restored(CoordinatorState backup, LogTime until) {
        lostUntil = until;
        remembered.clear();
        backup.table().byId().forEach((id, existing) -> {
            if (existing instanceof Decided) {
                remembered.add(id);
            }
        });
        backup.table().finishedSince(LogTime.ZERO).forEach(existing -> remembered.add(existing.id()));
        forgotten.removeAll(remembered);
    }

    private boolean isLost(TransactionId id) {
        return id.createdAtMillis() <= lostUntil.millis() && !remembered.contains(id);
    }

    /** Checks that an outcome is reported as lost only if a restore lost it. */
    private void lost(TransactionId id) {
        require(id.createdAtMillis() <= lostUntil.millis(), () -> "S15: called lost without a restore: " + id);
        forgotten.add(id);
    }

    public static void require(boolean holds, String property) {
        if (!holds) {
            throw new PropertyViolation(property);
        }
    }

    static void require(boolean holds, Supplier<String> property) {
        if (!holds) {
            throw new PropertyViolation(property.get());
        }
    }

    /** Checks an applied decision: S2, S3, and S9 for aborts that were returned earlier. */
    void decided(Decided decided) {
        TransactionId id = decided.id();
        require(!isLost(id), () -> "S2: decided after a restore may have lost its decision: " + decided);
        require(!decisions.containsKey(id), () -> "S2: decided again: " + decided);
        require(!forgotten.contains(id), () -> "S15: decided after it was called forgotten: " + decided);
        if (decided.decision() == Decision.COMMIT) {
            for (Branch branch : decided.branches().all()) {
                ModelParticipants.ActualState actualState = participants.stateOf(id, branch.id());
                boolean ready = actualState == ModelParticipants.ActualState.PREPARED
                        || actualState == ModelParticipants.ActualState.READ_ONLY
                        || actualState == ModelParticipants.ActualState.LOST;
                require(ready, () -> "S3: commit with " + branch.id() + " which is " + actualState);
                require(
                        !reportedAborts.getOrDefault(id, Set.of()).contains(branch.id()),
                        () -> "S9: told abort: " + branch);
            }
        }
        decisions.put(id, decided);
    }

    /** Returns the applied decision, if there is one. */
    public @Nullable Decided decision(TransactionId id) {
        return decisions.get(id);
    }

    /** Returns whether this transaction may have been reported to a client as forgotten. */
    public boolean wasCalledForgotten(TransactionId id) {
        return forgotten.contains(id);
    }

    /** Checks atomicity from the participants' side (S1). */
    public void checkAtomicity(TransactionId id) {
        Decided decided = decisions.get(id);
        participants.of(id).forEach((branch, actualState) -> {
            if (actualState == ModelParticipants.ActualState.COMMITTED) {
                require(isCommit(decided, branch), () -> "S1: committed without a commit: " + id + " " + branch);
            }
            if (actualState == ModelParticipants.ActualState.ABORTED) {
                require(!isCommit(decided, branch), () -> "S1: aborted in spite of the commit: " + id + " " + branch);
            }
        });
    }

    private static boolean isCommit(@Nullable Decided decided, BranchId branch) {
        return decided != null
                && decided.decision() == Decision.COMMIT
                && decided.branches().find(branch) != null;
    }

    /**
     * Checks an outcome returned to a participant (S9): commit only if that is the decision, abort only if the branch
     * can never commit.
     */
    public void onInquiryResponse(TransactionId id, BranchId branch, Outcome outcome) {
        Decided decided = decisions.get(id);
        switch (outcome) {
            case COMMIT -> require(isCommit(decided, branch), () -> "S9: commit told without a commit: " + id);
            case ABORT -> {
                require(!isLost(id), () -> "S9: abort told of what a restore may have lost: " + id);
                boolean inDoubt = participants.stateOf(id, branch) == ModelParticipants.ActualState.PREPARED;
                require(!(inDoubt && isCommit(decided, branch)), () -> "S9: abort told in spite of the commit: " + id);
                reportedAborts.computeIfAbsent(id, ignored -> new TreeSet<>()).add(branch);
            }
            case PENDING -> {}
        }
    }

    /** Checks a reply to a client (S15): never one decision and then the other, and never no decision after one. */
    public void replied(Command.OfTransaction command, Reply reply) {
        TransactionId id = command.id();
        switch (reply) {
            case Reply.Accepted accepted -> {
                checkMatchesRequest(command, accepted.transaction());
                switch (accepted.transaction()) {
                    case Decided decided -> recordReported(id, decided.decision());
                    case Active active ->
                        require(!reported.containsKey(id), () -> "S15: active after it was decided: " + id);
                }
            }
            case Reply.Rejected rejected -> {
                switch (rejected.rejection()) {
                    case Rejection.AlreadyCommitted already -> recordReported(id, Decision.COMMIT);
                    case Rejection.AlreadyDecided already ->
                        recordReported(id, already.transaction().decision());
                    case Rejection.OutcomeForgotten ignored -> forget(id);
                    case Rejection.OutcomeLost ignored -> lost(id);
                    case Rejection.OlderThanLog refusal -> throw new AssertionError("never applied: " + refusal);
                    case Rejection.AbortUnproven refusal -> throw new AssertionError("never applied: " + refusal);
                    case Rejection.TransactionUnknown ignored -> checkUnknown(id);
                    case Rejection.IdFromTheFuture ignored -> checkUnknown(id);
                    case Rejection.VotesMissing ignored -> checkNotReported(id);
                    case Rejection.NotResolvable ignored -> {}
                    case Rejection.NotOwner ignored -> {}
                    case Rejection.BranchConflict ignored -> {}
                    case Rejection.BranchUnknown ignored -> {}
                    case Rejection.NotASaga refusal -> throw new AssertionError("no client uses sagas: " + refusal);
                    case Rejection.OnlySteps refusal -> throw new AssertionError("no client uses sagas: " + refusal);
                    case Rejection.TurnConflict refusal -> throw new AssertionError("no client uses sagas: " + refusal);
                    case Rejection.TurnCancelled refusal ->
                        throw new AssertionError("no client uses sagas: " + refusal);
                    case Rejection.CallsMissing ignored -> checkNotReported(id);
                    case Rejection.CallsNotCounted ignored -> {}
                    case Rejection.CallsConflict ignored -> recordReported(id, Decision.COMMIT);
                    case Rejection.TooManyBranches ignored -> {}
                    case Rejection.DirectoryFull ignored -> {}
                    case Rejection.DatabaseConflict ignored -> {}
                }
            }
            case Reply.InquiryOutcome ignored -> {}
            case Reply.Leased ignored -> {}
            case Reply.OfLocks ignored -> {}
            case Reply.NoResult ignored -> {}
        }
    }

    /** Checks that a successful commit covers every branch that the client listed (S3). */
    private static void checkMatchesRequest(Command.OfTransaction command, GlobalTransaction transaction) {
        if (command instanceof Command.Enlist enlist) {
            boolean enlisted = transaction.branches().find(enlist.branch().branch()) != null;
            require(enlisted && transaction instanceof Active, () -> "S3: not enlisted, but told so: " + command);
        }
        if (command instanceof Command.DecideCommit commit
                && transaction instanceof Decided decided
                && decided.decision() == Decision.COMMIT) {
            for (BranchSpec specs : commit.branches()) {
                boolean committed = decided.branches().find(specs.branch()) != null;
                require(committed, () -> "S3: told committed, but not in the decision: " + specs);
            }
        }
    }

    private void recordReported(TransactionId id, Decision decision) {
        require(!forgotten.contains(id), () -> "S15: " + decision + " told after it was called forgotten: " + id);
        Decision before = reported.putIfAbsent(id, decision);
        require(before == null || before == decision, () -> "S15: told " + before + ", then " + decision + ": " + id);
    }

    private void checkNotReported(TransactionId id) {
        require(!reported.containsKey(id), () -> "S15: open again after " + reported.get(id) + ": " + id);
    }

    private void checkUnknown(TransactionId id) {
        checkNotReported(id);
        require(!decisions.containsKey(id), () -> "S15: unknown although decided: " + id);
        require(!forgotten.contains(id), () -> "S15: unknown after it was called forgotten: " + id);
    }

    private void forget(TransactionId id) {
        forgotten.add(id);
        Decided decided = decisions.get(id);
        if (decided != null && decided.decision() == Decision.COMMIT) {
            Set<BranchId> open = decided.branches().all().stream()
                    .map(Branch::id)
                    .filter(branch -> participants.stateOf(id, branch) == ModelParticipants.ActualState.PREPARED)
                    .collect(Collectors.toCollection(TreeSet::new));
            require(open.isEmpty(), () -> "S9: a commit was forgotten before " + open + " had carried it out: " + id);
        }
    }
}
