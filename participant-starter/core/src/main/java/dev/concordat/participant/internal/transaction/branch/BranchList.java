package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.LeftOut;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Lost;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Missing;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Open;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Voted;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.OutcomeMarker;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds the lists of a context's branches for a commit request, an abort request or the response to the caller.
 *
 * @param self the participant that owns the context
 * @param branches the state of each branch, in order; never modified here
 * @param held the branches that are held open for the context
 * @param mayHaveUnnamedBranches whether a callee reported that prepared branches may exist which it does not name
 */
record BranchList(
        ParticipantName self,
        Map<BranchId, RegisteredBranch> branches,
        HeldBranches held,
        boolean mayHaveUnnamedBranches) {

    /** Read-only branches in a response are informational, and must not fill its header. */
    private static final int MAX_READ_ONLY_REPORTED = 8;

    /** Whether every other branch has ended without work that a commit would need, or has joined this one. */
    boolean hasWorkOnlyIn(BranchId only) {
        for (Map.Entry<BranchId, RegisteredBranch> branch : branches.entrySet()) {
            RegisteredBranch state = branch.getValue();
            if (state instanceof Missing
                    || (!branch.getKey().equals(only)
                            && state.mayBePreparedAt(self).isPresent())) {
                return false;
            }
        }
        return held.requests().stream().allMatch(request -> request.branch().equals(only.value()));
    }

    /** Returns the entries that a participant reports to its caller in a successful response. */
    List<Entry> successEntries() {
        List<Entry> entries = new ArrayList<>();
        branches.forEach((branch, state) -> {
            if (state instanceof Voted voted) {
                entries.add(new Entry(branch, voted.participant(), voted.vote()));
            } else if (state instanceof Missing
                    || state instanceof Open
                    || (state instanceof Lost lost && !lost.abandoned())) {
                entries.add(new Entry(branch, state.mayBePreparedAt(self).orElse(self), Vote.REFUSED));
            }
        });
        entries.addAll(held.successEntries());
        int readOnly = 0;
        for (Iterator<Entry> iterator = entries.iterator(); iterator.hasNext(); ) {
            if (iterator.next().vote() == Vote.READ_ONLY && ++readOnly > MAX_READ_ONLY_REPORTED) {
                iterator.remove();
            }
        }
        return entries;
    }

    /** Returns the branches that may still be prepared after an error, except those in {@code rolledBack}. */
    List<Entry> failureEntries(Collection<BranchId> rolledBack) {
        List<Entry> entries = new ArrayList<>();
        branches.forEach((branch, state) -> {
            if (!rolledBack.contains(branch)) {
                state.mayBePreparedAt(self).ifPresent(holder -> entries.add(new Entry(branch, holder, Vote.REFUSED)));
            }
        });
        entries.addAll(held.failureEntries());
        return entries;
    }

    /** Determines how the initiator completes the transaction. A non-null {@code cause} forces an abort. */
    CompletionIntent completionIntent(@Nullable AbortCause cause) {
        if (cause != null) {
            return new CompletionIntent.Abort(cause, branchesToAbort(), mayBePrepared());
        }
        List<BranchRequest> requests = new ArrayList<>();
        boolean prepared = false;
        for (Map.Entry<BranchId, RegisteredBranch> branch : branches.entrySet()) {
            if (branch.getValue() instanceof Voted voted) {
                prepared |= voted.vote() == Vote.PREPARED;
                requests.add(request(branch.getKey(), voted.participant(), voted.vote()));
            }
        }
        requests.addAll(held.requests());
        dropReadOnlyIfTooLong(requests);
        return prepared || !held.isEmpty()
                ? new CompletionIntent.Commit(requests)
                : new CompletionIntent.NothingToCommit(leftOut(), hasUnknownBranches());
    }

    /** A coordinator counts every listed branch, and a read-only one needs nothing from it. */
    private static void dropReadOnlyIfTooLong(List<BranchRequest> listed) {
        if (listed.size() > Limits.MAX_BRANCHES) {
            listed.removeIf(branch -> Vote.READ_ONLY.wireName().equals(branch.vote())
                    && !OutcomeMarker.isMarker(new BranchId(branch.branch())));
        }
    }

    private List<BranchRequest> leftOut() {
        List<BranchRequest> requests = new ArrayList<>();
        branches.forEach((branch, state) -> {
            if (state instanceof LeftOut omitted) {
                requests.add(request(branch, omitted.participant(), Vote.REFUSED));
            }
        });
        addOnce(requests, held.leftOut());
        return requests.subList(0, Math.min(requests.size(), Limits.MAX_BRANCHES));
    }

    /** Returns every branch that may be prepared and whose participant is known, with those of failed calls last. */
    List<BranchRequest> branchesToAbort() {
        List<BranchRequest> requests = new ArrayList<>();
        branches.forEach((branch, state) -> {
            if (state instanceof Voted voted) {
                requests.add(request(branch, voted.participant(), voted.vote()));
            } else if (!(state instanceof LeftOut)) {
                state.mayBePreparedAt(self).ifPresent(holder -> requests.add(request(branch, holder, Vote.REFUSED)));
            }
        });
        addOnce(requests, held.requests());
        addOnce(requests, leftOut());
        dropReadOnlyIfTooLong(requests);
        return List.copyOf(requests.subList(0, Math.min(requests.size(), Limits.MAX_BRANCHES)));
    }

    /**
     * Adds branches so that each id occurs once, as a coordinator requires, and prefers the item that names the holder. A
     * held branch has the id of the call that began it, which may be lost although a retry has reported the branch.
     */
    private static void addOnce(List<BranchRequest> requests, List<BranchRequest> added) {
        for (BranchRequest request : added) {
            requests.removeIf(other -> other.branch().equals(request.branch()) && other.instance() == null);
            if (requests.stream().noneMatch(other -> other.branch().equals(request.branch()))) {
                requests.add(request);
            }
        }
    }

    /** Whether a branch may be prepared that this context cannot name. */
    boolean hasUnknownBranches() {
        return mayHaveUnnamedBranches || branches.values().stream().anyMatch(Lost.class::isInstance);
    }

    /** Whether a branch may be prepared that a successful response does not list. */
    boolean hasUnlisted() {
        return hasUnknownBranches() || !leftOut().isEmpty();
    }

    private boolean mayBePrepared() {
        return hasUnlisted()
                || !held.isEmpty()
                || branches.values().stream()
                        .anyMatch(state -> state.mayBePreparedAt(self).isPresent());
    }

    static BranchRequest request(BranchId branch, ParticipantName participant, Vote vote) {
        // A refused branch is listed without a vote, so that it receives the abort in case it was prepared after all.
        Vote listed = OutcomeMarker.isMarker(branch) ? Vote.READ_ONLY : vote;
        String wire = listed == Vote.REFUSED ? null : listed.wireName();
        return new BranchRequest(branch.value(), participant.value(), wire, null);
    }
}
