package dev.concordat.participant.internal.branch;

import dev.concordat.participant.internal.branch.RegisteredBranch.LeftOut;
import dev.concordat.participant.internal.branch.RegisteredBranch.Lost;
import dev.concordat.participant.internal.branch.RegisteredBranch.Missing;
import dev.concordat.participant.internal.branch.RegisteredBranch.Open;
import dev.concordat.participant.internal.branch.RegisteredBranch.Voted;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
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
 * @param leftOutBelow whether a callee reported that prepared branches may exist which it does not name
 */
record BranchList(
        ParticipantName self, Map<BranchId, RegisteredBranch> branches, HeldBranches held, boolean leftOutBelow) {

    /** Read-only branches in a response are informational, and must not fill its header. */
    private static final int MAX_READ_ONLY_REPORTED = 8;

    /** Whether a commit would have to list more branches than a coordinator accepts. Read-only ones need not be listed. */
    boolean exceedsBranchLimit() {
        if (branches.size() + held.size() <= Limits.MAX_BRANCHES) {
            return false;
        }
        long prepared = branches.values().stream()
                .filter(state -> state instanceof Voted voted && voted.vote() == Vote.PREPARED)
                .count();
        return prepared + held.size() > Limits.MAX_BRANCHES;
    }

    /** Returns the entries that a participant reports to its caller in a successful response. */
    List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        branches.forEach((branch, state) -> {
            if (state instanceof Voted voted) {
                entries.add(new Entry(branch, voted.participant(), voted.vote()));
            } else if (state instanceof Missing || state instanceof Open || state instanceof Lost) {
                entries.add(new Entry(branch, participantOf(state), Vote.REFUSED));
            }
        });
        entries.addAll(held.entries());
        int readOnly = 0;
        for (Iterator<Entry> each = entries.iterator(); each.hasNext(); ) {
            if (each.next().vote() == Vote.READ_ONLY && ++readOnly > MAX_READ_ONLY_REPORTED) {
                each.remove();
            }
        }
        return entries;
    }

    /** Returns the branches that may still be prepared after an error, except those in {@code gone}. */
    List<Entry> leftBehind(Collection<BranchId> gone) {
        List<Entry> entries = new ArrayList<>();
        branches.forEach((branch, state) -> {
            if (!gone.contains(branch)) {
                state.mayBePreparedAt(self).ifPresent(holder -> entries.add(new Entry(branch, holder, Vote.REFUSED)));
            }
        });
        entries.addAll(held.leftBehind());
        return entries;
    }

    /** Determines how the initiator completes the transaction. A non-null {@code cause} forces an abort. */
    Conclusion conclusion(@Nullable AbortCause cause) {
        if (cause != null) {
            return new Conclusion.Abort(cause, toAbort(), mayBePrepared());
        }
        List<BranchRequest> carried = new ArrayList<>();
        boolean prepared = false;
        for (Map.Entry<BranchId, RegisteredBranch> branch : branches.entrySet()) {
            if (branch.getValue() instanceof Voted voted) {
                prepared |= voted.vote() == Vote.PREPARED;
                carried.add(request(branch.getKey(), voted.participant(), voted.vote()));
            }
        }
        carried.addAll(held.requests());
        dropReadOnlyIfTooLong(carried);
        return prepared || !held.isEmpty()
                ? new Conclusion.Commit(carried)
                : new Conclusion.Nothing(leftOut(), hasUnnamed());
    }

    /** A coordinator counts every listed branch, and a read-only one needs nothing from it. */
    private static void dropReadOnlyIfTooLong(List<BranchRequest> listed) {
        if (listed.size() > Limits.MAX_BRANCHES) {
            listed.removeIf(branch -> Vote.READ_ONLY.wireName().equals(branch.vote()));
        }
    }

    private List<BranchRequest> leftOut() {
        List<BranchRequest> named = new ArrayList<>();
        branches.forEach((branch, state) -> {
            if (state instanceof LeftOut left) {
                named.add(request(branch, left.participant(), Vote.REFUSED));
            }
        });
        named.addAll(held.leftOut());
        return named.subList(0, Math.min(named.size(), Limits.MAX_BRANCHES));
    }

    /** Returns every branch that may be prepared and whose participant is known, with those of failed calls last. */
    List<BranchRequest> toAbort() {
        List<BranchRequest> named = new ArrayList<>();
        branches.forEach((branch, state) -> {
            if (state instanceof Voted voted) {
                named.add(request(branch, voted.participant(), voted.vote()));
            } else if (!(state instanceof LeftOut)) {
                state.mayBePreparedAt(self).ifPresent(holder -> named.add(request(branch, holder, Vote.REFUSED)));
            }
        });
        named.addAll(held.requests());
        named.addAll(leftOut());
        dropReadOnlyIfTooLong(named);
        return List.copyOf(named.subList(0, Math.min(named.size(), Limits.MAX_BRANCHES)));
    }

    /** Whether a branch may be prepared that this context cannot name. */
    boolean hasUnnamed() {
        return leftOutBelow || branches.values().stream().anyMatch(Lost.class::isInstance);
    }

    /** Whether a branch may be prepared that a successful response does not list. */
    boolean hasUnlisted() {
        return hasUnnamed() || !leftOut().isEmpty();
    }

    private boolean mayBePrepared() {
        return leftOutBelow
                || !held.isEmpty()
                || !held.leftOut().isEmpty()
                || branches.values().stream()
                        .anyMatch(state -> state instanceof Lost
                                || state.mayBePreparedAt(self).isPresent());
    }

    private ParticipantName participantOf(RegisteredBranch state) {
        return state instanceof Lost lost && lost.participant() != null ? lost.participant() : self;
    }

    private static BranchRequest request(BranchId branch, ParticipantName participant, Vote vote) {
        // A refused branch is listed without a vote, so that it receives the abort in case it was prepared after all.
        String wire = vote == Vote.REFUSED ? null : vote.wireName();
        return new BranchRequest(branch.value(), participant.value(), wire, null);
    }
}
