package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.Map;

/** The reason why a command changed nothing. This is an expected result, not an error. */
public sealed interface Rejection {

    /** The id was never seen. */
    record TransactionUnknown(TransactionId transaction) implements Rejection {}

    /** The id is older than the horizon and no longer known. This implies neither commit nor abort (R5). */
    record OutcomeForgotten(TransactionId transaction) implements Rejection {}

    /**
     * The id has no known decision and was created in the period that a restore from a backup has lost. It may have
     * been committed or aborted (R6).
     *
     * @param until ids created up to this time are affected
     */
    record OutcomeLost(TransactionId transaction, LogTime until) implements Rejection {}

    /** The id is older than the {@linkplain LogStart log}, and an earlier log may have decided it (R6). */
    record OlderThanLog(TransactionId transaction, LogTime start) implements Rejection {}

    /** The id is older than the {@linkplain LogStart log}, and the reason for its abort does not rule out an earlier commit. */
    record AbortUnproven(TransactionId transaction) implements Rejection {}

    /** The transaction belongs to a principal other than the caller. */
    record NotOwner(TransactionId transaction) implements Rejection {}

    /** The timestamp in the id is too far in the future. */
    record IdFromTheFuture(TransactionId transaction) implements Rejection {}

    /** The transaction is decided, so nothing can be added to it. */
    record AlreadyDecided(Decided transaction) implements Rejection {}

    /** The decision is commit, so the transaction cannot be aborted. */
    record AlreadyCommitted(Decided transaction) implements Rejection {}

    /** One id refers to two different branches, or to a branch that is not part of the decision. */
    record BranchConflict(TransactionId transaction, BranchId branch) implements Rejection {}

    /** The command needs a saga, and the transaction is an ordinary one. */
    record NotASaga(TransactionId transaction) implements Rejection {}

    /** The branch is not a step, the saga's timeout exceeds {@code max-lifetime}, and the branch would outlast its turn. */
    record OnlySteps(TransactionId transaction, BranchId branch) implements Rejection {}

    /** The command does not fit the saga's current turn. */
    record TurnConflict(TransactionId transaction, Turn current) implements Rejection {}

    /** The command comes from a turn that was cancelled. */
    record TurnCancelled(TransactionId transaction) implements Rejection {}

    /** The transaction has no such branch. */
    record BranchUnknown(TransactionId transaction, BranchId branch) implements Rejection {}

    /**
     * A known branch has no vote. The caller must request the vote and propose again (R3).
     *
     * @param receipts the sums that the votes must match, from the reports that the commit counts (R18)
     */
    record VotesMissing(TransactionId transaction, List<Branch> branches, Map<BranchId, Long> receipts)
            implements Rejection {
        public VotesMissing {
            branches = List.copyOf(branches);
        }
    }

    /** Calls were reported, and the commit does not give their number. */
    record CallsMissing(TransactionId transaction) implements Rejection {}

    /** The command counts calls, and the transaction has no ticket. */
    record CallsNotCounted(TransactionId transaction) implements Rejection {}

    /** The transaction is committed with another number of calls. */
    record CallsConflict(TransactionId transaction, int expected, int committed) implements Rejection {}

    /** The transaction would exceed {@link dev.concordat.protocol.Limits#MAX_BRANCHES} branches. */
    record TooManyBranches(TransactionId transaction) implements Rejection {}

    /** The transaction is undecided, or the branch has already ended in another way. */
    record NotResolvable(TransactionId transaction, BranchId branch) implements Rejection {}

    /** Another instance of the participant is up and shares no database with the registering one. */
    record DatabaseConflict(Instance rejected, Instance registered) implements Rejection {}

    /** The directory's limit on participants or instances is reached. */
    record DirectoryFull() implements Rejection {}
}
