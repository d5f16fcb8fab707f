package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.Vote;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds the branch list header with which a participant responds to its caller.
 *
 * @param ownBranch the branch that the call runs in; null for an initiator
 * @param locked whether the call has acquired a transaction lock
 */
record BranchReport(@Nullable BranchId ownBranch, BranchList list, boolean locked) {

    private static final String LEFT_OUT_SUFFIX = ".x";
    private static final String LOCKED_SUFFIX = ".l";
    private static final String FAILED_WORK_SUFFIX = ".f";

    /** Returns the header of a successful response; {@code refusal} is the reason why the call cannot commit, if any. */
    BranchesHeader ofSuccess(@Nullable String refusal, boolean hasLeftOut) {
        List<Entry> entries = list.successEntries();
        if (refusal != null && ownBranch != null) {
            entries.removeIf(entry -> entry.branch().equals(ownBranch));
            // Only this entry carries the cause, because the header size is limited.
            entries.add(0, Entry.refused(ownBranch, list.self(), refusal));
        } else if (hasLeftOut
                || (list.hasUnlisted() && entries.stream().allMatch(entry -> entry.vote() == Vote.READ_ONLY))) {
            addLeftOutMarker(entries);
        }
        return header(entries);
    }

    /** Returns the header of an error response, without the branches in {@code rolledBack}. */
    BranchesHeader ofFailure(Collection<BranchId> rolledBack) {
        List<Entry> entries = list.failureEntries(rolledBack);
        if (entries.isEmpty() && list.hasUnknownBranches()) {
            addLeftOutMarker(entries);
        }
        return header(entries);
    }

    private BranchesHeader header(List<Entry> entries) {
        if (locked) {
            unusedId(LOCKED_SUFFIX).ifPresent(id -> entries.add(Entry.locked(id, list.self())));
        }
        list.held()
                .notice(ownBranch)
                .ifPresent(notice -> unusedId(FAILED_WORK_SUFFIX)
                        .ifPresent(id -> entries.add(new Entry(id, list.self(), Vote.READ_ONLY, null, notice))));
        return new BranchesHeader(entries);
    }

    /** Without the notice, an initiator that knows no branch would request no decision, and the locks would wait for the timeout.
     * One that commits would not log its branch list for a restore.
     */
    private void addLeftOutMarker(List<Entry> entries) {
        unusedId(LEFT_OUT_SUFFIX).ifPresent(id -> entries.add(Entry.leftOut(id, list.self())));
    }

    /** A callee names its branches with numbers and with tags, which are longer than the suffix. */
    private Optional<BranchId> unusedId(String suffix) {
        return Optional.ofNullable(ownBranch)
                .map(id -> id.value() + suffix)
                .filter(id -> id.length() <= BranchId.MAX_LENGTH)
                .map(BranchId::new);
    }
}
