package dev.concordat.participant.internal.jdbc.database;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.branch.PreparedBranches;
import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.fence.JdbcFenceJournal;
import dev.concordat.participant.internal.recovery.BlockingBranch;
import dev.concordat.participant.internal.transaction.branch.BranchAction;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.OrderType;
import dev.concordat.participant.internal.transaction.branch.PhaseTwoPlan;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.internal.transaction.resource.DefaultResource;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.WireName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Finishes the prepared transactions of one database. An order may be duplicated, late or concurrent. */
public final class JdbcResource implements DefaultResource {

    private final PreparedBranches branches;
    private final HeldTransactions held;
    private final PhaseTwoExecutor executor;

    /** The connections of {@code phaseTwo} must be in auto-commit mode and never bound to a branch. */
    public JdbcResource(
            DataSource phaseTwo,
            Gid.Owner owner,
            JdbcFenceJournal journal,
            DeferredCallbacks callbacks,
            HeldTransactions held,
            SlotAllocator slots) {
        this.held = held;
        this.branches = new PreparedBranches(phaseTwo, owner, journal, slots);
        this.executor = new PhaseTwoExecutor(branches, callbacks, held);
    }

    public PreparedBranches branches() {
        return branches;
    }

    public SlotAllocator slots() {
        return branches.slots();
    }

    /** Returns the participant whose branches this resource finishes. */
    public Gid.Owner owner() {
        return branches.owner();
    }

    /** Returns the mark of another instance that holds this transaction open in this database. */
    public Optional<String> findRemoteHolder(TransactionId transaction) {
        return branches.store().holders(owner(), transaction).stream()
                .filter(mark -> !HeldTransactions.isSessionMarkOf(mark, held.instance()))
                .findFirst();
    }

    /** Describes this participant's prepared branches that it is not allowed to finish, with remedies, oldest first. */
    public List<String> unfinishable() {
        return branches.store().unfinishable(owner());
    }

    /** Lists this participant's prepared branches with the tables that they lock, oldest first. */
    public List<BlockingBranch> blocking() {
        return branches.store().blocking(owner());
    }

    /** Whether the branch is or was held open here. */
    boolean isHeld(BranchKey key) {
        return held.contains(key);
    }

    public boolean isKnownLocally(BranchKey key) {
        return branches.gidCache().get(key).isPresent() || held.contains(key);
    }

    /** See {@link PhaseTwoExecutor#fireCompletedCallbacks}. */
    void fireCompletedCallbacks(Set<String> prepared) {
        executor.fireCompletedCallbacks(prepared);
    }

    /** Returns the transactions that this instance holds open. */
    public HeldTransactions held() {
        return held;
    }

    /** Returns the role that owns the branch's prepared transaction, which may be any role. */
    Optional<String> ownerOf(BranchKey key) {
        return branches.store().find(owner(), key).map(BranchStore.PreparedTransaction::owner);
    }

    /** Whether any of these gids belongs to this participant. */
    boolean ownsAny(Collection<String> gids) {
        return gids.stream().anyMatch(gid -> Gid.parse(owner(), gid).isPresent());
    }

    @Override
    public List<PreparedBranch> inDoubt() {
        return inDoubt(timeout -> timeout);
    }

    /**
     * {@code effectiveTimeout} maps the original timeout of a branch that this instance prepared to its effective timeout.
     * Other branches keep theirs, because only the preparing instance knows how long its decisions take.
     */
    List<PreparedBranch> inDoubt(UnaryOperator<Duration> effectiveTimeout) {
        List<PreparedBranch> all = new ArrayList<>();
        branches.store()
                .inDoubt(owner())
                .forEach(branch -> all.add(
                        isKnownLocally(branch.branch())
                                ? new PreparedBranch(
                                        branch.branch(), branch.age(), effectiveTimeout.apply(branch.timeout()))
                                : branch));
        all.addAll(held.awaitingVote());
        return all;
    }

    @Override
    public VoteOutcome vote(BranchKey key) {
        return held.vote(key).orElseGet(() -> {
            BranchAction.Result<Vote> result = execute(key, new PhaseTwoPlan<>(OrderType.PREPARE, cachedGid(key)));
            return new VoteOutcome(result.result(), result.detail());
        });
    }

    @Override
    public CommitOutcome commit(BranchKey key) {
        held.abortIfHeld(key, "another execution of it has voted");
        BranchAction.Result<CommitResult> result = execute(key, new PhaseTwoPlan<>(OrderType.COMMIT, cachedGid(key)));
        return new CommitOutcome(result.result(), result.detail());
    }

    @Override
    public RollbackOutcome rollback(BranchKey key) {
        // Roll back the held transaction first: otherwise it and the fence write could wait for each other.
        held.onAbortOrder(key);
        held.abortIfHeld(key, "it is aborted");
        return executeRollback(key, new PhaseTwoPlan<>(OrderType.ABORT, cachedGid(key)));
    }

    @Override
    public void rollBackIfHeld(BranchKey key) {
        held.abortIfHeld(key, "the vote for this branch was requested from another instance");
    }

    @Override
    public RollbackOutcome withdraw(BranchKey key) {
        return executeRollback(key, PhaseTwoPlan.withdrawal(cachedGid(key)));
    }

    private RollbackOutcome executeRollback(BranchKey key, PhaseTwoPlan<AbortResult> plan) {
        BranchAction.Result<AbortResult> result = execute(key, plan);
        return new RollbackOutcome(result.result(), result.detail());
    }

    /** An unfinished branch stays cached, because the order may be retried, possibly on another instance. */
    private <R extends WireName> BranchAction.Result<R> execute(BranchKey key, PhaseTwoPlan<R> plan) {
        BranchAction.Result<R> result = executor.execute(key, plan);
        if (result.result() == CommitResult.DONE || result.result() == AbortResult.DONE) {
            branches.forget(key);
        }
        return result;
    }

    private @Nullable String cachedGid(BranchKey key) {
        return branches.gidCache().get(key).orElse(null);
    }
}
