package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The branches of one transaction, in the order in which they were enlisted. Their ids are unique.
 *
 * @param all at most {@link dev.concordat.protocol.Limits#MAX_BRANCHES}
 */
public record Branches(List<Branch> all) {

    static final Branches NONE = new Branches(List.of());

    public Branches {
        all = List.copyOf(all);
        TreeSet<BranchId> ids = new TreeSet<>();
        for (Branch branch : all) {
            if (!ids.add(branch.id())) {
                throw new IllegalArgumentException("I9: the name of a branch is unique in its transaction");
            }
        }
    }

    public @Nullable Branch find(BranchId id) {
        for (Branch branch : all) {
            if (branch.id().equals(id)) {
                return branch;
            }
        }
        return null;
    }

    /** Merges these branches with {@code specs}, or returns the id on which the two lists conflict. */
    Merge merge(List<BranchSpec> specs) {
        List<Branch> merged = new ArrayList<>(all);
        for (BranchSpec spec : specs) {
            int index = indexOf(merged, spec.branch());
            if (index < 0) {
                merged.add(Branch.enlisted(spec));
                continue;
            }
            Branch combined = merged.get(index).merge(spec);
            if (combined == null) {
                return new Merge.Conflict(spec.branch());
            }
            merged.set(index, combined);
        }
        return new Merge.Merged(new Branches(merged));
    }

    private static int indexOf(List<Branch> branches, BranchId id) {
        for (int i = 0; i < branches.size(); i++) {
            if (branches.get(i).id().equals(id)) {
                return i;
            }
        }
        return -1;
    }

    Branches replace(Branch changed) {
        return map(branch -> branch.id().equals(changed.id()) ? changed : branch);
    }

    Branches map(UnaryOperator<Branch> change) {
        List<Branch> changed = new ArrayList<>(all.size());
        all.forEach(branch -> changed.add(change.apply(branch)));
        return new Branches(changed);
    }

    public boolean anyMatch(Predicate<Branch> condition) {
        for (Branch branch : all) {
            if (condition.test(branch)) {
                return true;
            }
        }
        return false;
    }

    List<Branch> filter(Predicate<Branch> condition) {
        List<Branch> found = new ArrayList<>();
        for (Branch branch : all) {
            if (condition.test(branch)) {
                found.add(branch);
            }
        }
        return found;
    }

    /** Returns the branches whose vote a commit still needs. It needs none of a step. */
    List<Branch> unvoted() {
        return filter(branch -> branch.vote() == null && !branch.isStep());
    }

    /** Whether any branch has refused, and so can never commit. */
    boolean anyRefused() {
        return anyMatch(branch -> branch.vote() == Vote.REFUSED);
    }

    /** Whether no vote is missing and no branch has refused. */
    boolean allVotedToCommit() {
        return unvoted().isEmpty() && !anyRefused();
    }

    /** Whether any branch keeps the transaction from completing. */
    boolean anyOpen() {
        return anyMatch(Branch::isOpen);
    }

    boolean anyResolved() {
        return anyMatch(branch -> branch.state() == BranchState.RESOLVED);
    }

    /** Outcome of {@link #merge}. */
    sealed interface Merge {
        record Merged(Branches branches) implements Merge {}

        record Conflict(BranchId branch) implements Merge {}
    }
}
