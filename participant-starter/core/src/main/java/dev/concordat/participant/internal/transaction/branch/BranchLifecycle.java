package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Open;
import dev.concordat.participant.internal.transaction.branch.RegisteredBranch.Voted;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.Vote;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens and closes one context's branches: assigns their ids, enforces the limits, and rejects both once sealed. Not thread-safe. */
final class BranchLifecycle {

    private final Set<BranchId> localBranches = new LinkedHashSet<>();

    /** Kept apart from {@link #branches}, which every list scans, because a loop can add thousands. */
    private final Set<BranchId> merged = new LinkedHashSet<>();

    private Consumer<BranchId> openListener = branch -> {};
    private boolean sealed;
    private int preparedCount;
    private final @Nullable BranchId ownBranch;
    private final BranchIdGenerator idGenerator;
    private final Map<BranchId, RegisteredBranch> branches;
    private final RollbackOnlyCauses causes;
    private final HeldBranches held;

    BranchLifecycle(
            @Nullable BranchId ownBranch,
            BranchIdGenerator idGenerator,
            Map<BranchId, RegisteredBranch> branches,
            RollbackOnlyCauses causes,
            HeldBranches held) {
        this.ownBranch = ownBranch;
        this.idGenerator = idGenerator;
        this.branches = branches;
        this.causes = causes;
        this.held = held;
    }

    void setOpenListener(Consumer<BranchId> action) {
        openListener = action;
    }

    BranchId openLocal() {
        // A caller may have chosen an id that would route the outcome to another resource.
        BranchId branch = open(() -> ownBranch != null
                        && !isUsed(ownBranch)
                        && ResourceTag.nameIn(ownBranch).isEmpty()
                ? ownBranch
                : idGenerator.next());
        localBranches.add(branch);
        return branch;
    }

    BranchId openLocalIn(String databaseTag) {
        BranchId branch = open(() -> ownBranch != null && !isUsed(BranchIdGenerator.withTag(ownBranch, databaseTag))
                ? BranchIdGenerator.withTag(ownBranch, databaseTag)
                : BranchIdGenerator.withTag(idGenerator.next(), databaseTag));
        localBranches.add(branch);
        return branch;
    }

    BranchId openCall() {
        return open(idGenerator::next);
    }

    /** The supplier throws {@link IllegalArgumentException} if the id would be too long. */
    private BranchId open(Supplier<BranchId> idSupplier) {
        requireUnsealed();
        // Whether a branch counts is known only when it has voted, so a transaction at the limit may still open one.
        if (exceedsBranchLimit()) {
            throw exceeded(ExceededLimit.branches());
        }
        if (count() >= ExceededLimit.MAX_OPERATIONS) {
            throw exceeded(ExceededLimit.operations());
        }
        BranchId branch;
        try {
            branch = idSupplier.get();
        } catch (IllegalArgumentException tooLong) {
            throw ownBranch == null ? tooLong : exceeded(ExceededLimit.depth(ownBranch));
        }
        setState(branch, new Open());
        openListener.accept(branch);
        return branch;
    }

    void reopen(BranchId branch) {
        requireUnsealed();
        branches.put(branch, new Open());
        openListener.accept(branch);
    }

    private void requireUnsealed() {
        if (sealed) {
            throw new IllegalStateException(
                    "the transaction has already ended in this service, so no more work can join it");
        }
    }

    private IllegalStateException exceeded(AbortCause limit) {
        causes.addGlobal(limit);
        return new IllegalStateException(limit.detail());
    }

    void close(BranchId branch, RegisteredBranch state) {
        if (sealed) {
            throw new IllegalStateException("branch " + branch + " ended after the transaction did");
        }
        RegisteredBranch before = branches.get(branch);
        if (!(before instanceof Open)) {
            throw new IllegalStateException("branch " + branch + " ends a second time: " + before + ", " + state);
        }
        setState(branch, state);
    }

    /** Every change to or from a prepared vote passes here, so that the limit is checked without a scan. */
    void setState(BranchId branch, RegisteredBranch state) {
        RegisteredBranch before = branches.put(branch, state);
        preparedCount += (isPrepared(state) ? 1 : 0) - (isPrepared(before) ? 1 : 0);
    }

    private static boolean isPrepared(@Nullable RegisteredBranch state) {
        return state instanceof Voted voted && voted.vote() == Vote.PREPARED;
    }

    /** Whether a commit would have to list more branches than a coordinator accepts. Read-only ones need not be listed. */
    boolean exceedsBranchLimit() {
        return preparedCount + held.size() > Limits.MAX_BRANCHES;
    }

    /** Forgets an open local branch whose id no other process has seen. */
    void discard(BranchId branch) {
        remove(branch);
        idGenerator.takeBack(branch);
    }

    /** Closes a local branch whose work is part of a held branch that this context already lists. */
    void merge(BranchId branch) {
        remove(branch);
        merged.add(branch);
    }

    private void remove(BranchId branch) {
        close(branch, new Open());
        branches.remove(branch);
        localBranches.remove(branch);
    }

    boolean isMerged(BranchId branch) {
        return merged.contains(branch);
    }

    private boolean isUsed(BranchId branch) {
        return branches.containsKey(branch) || isMerged(branch);
    }

    int count() {
        return branches.size() + merged.size();
    }

    void seal() {
        sealed = true;
    }

    boolean isSealed() {
        return sealed;
    }

    boolean isOpenCall(BranchId branch) {
        return branches.get(branch) instanceof Open && !localBranches.contains(branch);
    }

    List<BranchId> prepared() {
        return localBranches.stream()
                .filter(branch -> isPrepared(branches.get(branch)))
                .toList();
    }
}
