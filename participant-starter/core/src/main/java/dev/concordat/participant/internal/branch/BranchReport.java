package dev.concordat.participant.internal.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.Vote;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the branch list header with which a participant responds to its caller.
 *
 * @param own the branch that the call runs in; null for an initiator
 */
record BranchReport(@Nullable BranchId own, BranchList list) {

    private static final String LEFT_OUT_SUFFIX = ".x";

    /** Returns the header of a successful response; {@code refusal} is the reason why the call cannot commit, if any. */
    BranchesHeader ofSuccess(@Nullable String refusal) {
        List<Entry> entries = list.entries();
        if (refusal != null && own != null) {
            entries.removeIf(entry -> entry.branch().equals(own));
            // Only this entry carries the cause, because the header size is limited.
            entries.add(0, Entry.refused(own, list.self(), refusal));
        } else if (list.hasUnlisted() && entries.stream().allMatch(entry -> entry.vote() == Vote.READ_ONLY)) {
            noteLeftOut(entries);
        }
        return new BranchesHeader(entries);
    }

    /** Returns the header of an error response, without the branches in {@code gone}. */
    BranchesHeader ofFailure(Collection<BranchId> gone) {
        List<Entry> entries = list.leftBehind(gone);
        if (entries.isEmpty() && list.hasUnnamed()) {
            noteLeftOut(entries);
        }
        return new BranchesHeader(entries);
    }

    /** Without the notice, an initiator that knows no branch would request no decision, and the locks would wait for the timeout. */
    private void noteLeftOut(List<Entry> entries) {
        // A callee names its branches with numbers and with tags, which are longer.
        if (own != null && own.value().length() + LEFT_OUT_SUFFIX.length() <= BranchId.MAX_LENGTH) {
            entries.add(Entry.leftOut(new BranchId(own.value() + LEFT_OUT_SUFFIX), list.self()));
        }
    }
}
