package dev.concordat.participant.internal.branch;

import dev.concordat.participant.internal.branch.RegisteredBranch.LeftOut;
import dev.concordat.participant.internal.branch.RegisteredBranch.Voted;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.Vote;
import java.util.Map;

/** Records the branches that callees report in their responses. Not thread-safe. */
final class CallResponses {

    private final Map<BranchId, RegisteredBranch> branches;
    private final HeldBranches held;
    private final AbortCauses causes;
    private boolean calleeLeftOut;

    /** Takes the registry's own parts, which it updates. */
    CallResponses(Map<BranchId, RegisteredBranch> branches, HeldBranches held, AbortCauses causes) {
        this.branches = branches;
        this.held = held;
        this.causes = causes;
    }

    /** Records the entries of a successful response, and returns how many of them did more than read. */
    int recordSuccess(BranchesHeader header) {
        int writers = 0;
        for (Entry entry : header.branches()) {
            if (entry.isLeftOut()) {
                calleeLeftOut = true;
                continue;
            }
            if (entry.isLocked()) {
                continue;
            }
            Vote vote = entry.vote();
            writers += vote == Vote.READ_ONLY ? 0 : 1;
            if (vote == null) {
                held.recordSuccess(entry).ifPresent(causes::add);
                continue;
            }
            branches.put(entry.branch(), new Voted(entry.participant(), vote));
            if (vote == Vote.REFUSED) {
                causes.add(
                        "vote-refused",
                        "branch " + entry.branch() + " of " + entry.participant() + " refused"
                                + (entry.cause() == null ? "" : ": " + entry.cause()));
            }
        }
        return writers;
    }

    /** Records the entries of an error response, which a commit leaves out. */
    void recordFailure(BranchesHeader header) {
        for (Entry entry : header.branches()) {
            calleeLeftOut |= entry.isLeftOut();
            if (entry.vote() == null) {
                held.recordFailure(entry).ifPresent(causes::add);
            } else if (entry.vote() != Vote.READ_ONLY) {
                branches.put(entry.branch(), new LeftOut(entry.participant()));
            }
        }
    }

    /** Whether a callee reported that prepared branches may exist which it does not name. */
    boolean hasLeftOut() {
        return calleeLeftOut;
    }

    static void requireNestedIn(BranchId call, BranchesHeader header) {
        for (Entry entry : header.branches()) {
            String name = entry.branch().value();
            // A held branch keeps the id of the call that began it, which may be an earlier call.
            boolean nested = name.equals(call.value()) || name.startsWith(call.value() + ".");
            if (entry.vote() != null && !nested) {
                throw new IllegalArgumentException("branch " + name + " is not part of the call " + call);
            }
        }
    }
}
