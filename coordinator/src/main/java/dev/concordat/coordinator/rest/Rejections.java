package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Instance;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.transaction.Turn;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.internal.CallCount;
import java.util.stream.Collectors;

/** Maps the state machine's replies to API results and problems. */
final class Rejections {

    private Rejections() {}

    /**
     * Returns the transaction of an accepted command.
     *
     * @throws ProblemException if the command was rejected
     */
    static GlobalTransaction transactionOrThrow(Reply reply) {
        return acceptedOrThrow(reply).transaction();
    }

    static Reply.Accepted acceptedOrThrow(Reply reply) {
        return expect(Reply.Accepted.class, reply);
    }

    /** Returns the reply as the type that its command produces, and throws the problem of a rejection. */
    static <R extends Reply> R expect(Class<R> type, Reply reply) {
        if (type.isInstance(reply)) {
            return type.cast(reply);
        }
        throw reply instanceof Reply.Rejected rejected ? problem(rejected.rejection()) : unexpected(reply);
    }

    static IllegalStateException unexpected(Reply reply) {
        return new IllegalStateException("not a reply to this command: " + reply);
    }

    static ProblemException problem(Rejection rejection) {
        return switch (rejection) {
            case Rejection.TransactionUnknown unknown ->
                Problem.TRANSACTION_UNKNOWN
                        .because(
                                "No transaction with this id is known in this cluster: check the id, and use the cluster where"
                                        + " it was begun. To commit without a begin, list the branches.")
                        .withTransaction(unknown.transaction());
            case Rejection.NotOwner refusal ->
                Problem.FORBIDDEN
                        .because(
                                "The transaction belongs to another principal: only the principal that began it or first"
                                        + " decided it, and operators, may continue it. Nothing was done.")
                        .withTransaction(refusal.transaction());
            case Rejection.OutcomeForgotten forgotten ->
                Problem.OUTCOME_FORGOTTEN
                        .because("The transaction is older than max-lifetime and no longer known, which implies neither"
                                + " commit nor abort: check the history, if one is kept, or else the data of its"
                                + " participants. If the transaction is new, a clock is or was wrong: see \"Clocks\" in the"
                                + " operations guide.")
                        .withTransaction(forgotten.transaction());
            case Rejection.OutcomeLost lost ->
                Problem.OUTCOME_FORGOTTEN
                        .because(
                                "The cluster was restored from a backup that does not contain the decision, and decisions"
                                        + " made after the backup are lost: the transaction may have been committed or aborted."
                                        + " This applies to every id created up to "
                                        + lost.until().instant()
                                        + ". Check the history, if one is kept, and the data of its participants; for new work,"
                                        + " generate a new id after that time.")
                        .withTransaction(lost.transaction());
            case Rejection.OlderThanLog older ->
                Problem.OUTCOME_FORGOTTEN
                        .because("The transaction's id is older than this cluster's log, which was created at "
                                + older.start().instant()
                                + ". An earlier log may have committed or aborted it: finish its branches with the command"
                                + " lost. If the transaction is new, its initiator's clock is behind. An initiator that has"
                                + " never requested the commit can abort with the header Concordat-Commit: ruled-out.")
                        .withTransaction(older.transaction());
            case Rejection.AbortUnproven unproven ->
                Problem.UNAVAILABLE
                        .because(
                                "The commit failed, but the transaction's id is older than this cluster's log, and an earlier"
                                        + " log may have committed it. Nothing was decided: retry the request, or abort with the"
                                        + " header Concordat-Commit: ruled-out if no coordinator can have accepted an earlier"
                                        + " commit request.")
                        .withTransaction(unproven.transaction());
            case Rejection.IdFromTheFuture future ->
                Problem.ID_FROM_THE_FUTURE
                        .because(
                                "The timestamp in the transaction id is more than 5 minutes ahead of the cluster's clock:"
                                        + " synchronize the clocks and generate a new id.")
                        .withTransaction(future.transaction());
            case Rejection.AlreadyDecided decided -> decided(decided.transaction());
            case Rejection.AlreadyCommitted committed ->
                Problem.TRANSACTION_COMMITTED
                        .because("The decision is to commit, which cannot be undone: compensate in a new transaction.")
                        .withTransaction(committed.transaction().id());
            case Rejection.BranchConflict conflict ->
                Problem.BRANCH_CONFLICT
                        .because("Branch " + conflict.branch()
                                + " is already enlisted with another participant, callback, instance, kind or vote, or is not"
                                + " part of the decision: read the transaction, and use each branch id once.")
                        .withTransaction(conflict.transaction());
            case Rejection.NotASaga refusal ->
                Problem.SAGA_CONFLICT
                        .because("The transaction was not begun as a saga, so it cannot have steps: begin a saga with a"
                                + " new id at /v1/sagas.")
                        .withTransaction(refusal.transaction());
            case Rejection.OnlySteps refusal ->
                Problem.SAGA_CONFLICT
                        .because("Branch " + refusal.branch()
                                + " is not a step, and the saga's timeout exceeds concordat.max-lifetime, which limits"
                                + " how long a branch may stay prepared. Such a saga can prepare only in the turn that commits it,"
                                + " within that turn's timeout: move the write there, make it a step, or"
                                + " shorten the timeout. Nothing was decided.")
                        .withTransaction(refusal.transaction());
            case Rejection.TurnConflict conflict ->
                Problem.SAGA_CONFLICT
                        .because("The saga is " + stateOf(conflict.current())
                                + " turn " + conflict.current().number()
                                + ", which this request does not fit: read the saga, and resume it once it is"
                                + " suspended. Nothing was done.")
                        .withTransaction(conflict.transaction());
            case Rejection.TurnCancelled cancelled ->
                Problem.TURN_CANCELLED
                        .because(
                                "The request belongs to a turn of the saga that was cancelled, because it failed, timed out"
                                        + " or sent no heartbeats. None of that turn's work commits, and the other turns are not"
                                        + " affected: resume the saga again. Nothing was done.")
                        .withTransaction(cancelled.transaction());
            case Rejection.BranchUnknown unknown ->
                Problem.BRANCH_UNKNOWN
                        .because("The transaction has no branch " + unknown.branch()
                                + ": read the transaction to list its branches.")
                        .withTransaction(unknown.transaction());
            case Rejection.VotesMissing missing -> votesMissing(missing);
            case Rejection.CallsMissing missing ->
                Problem.INVALID_REQUEST.because(CallCount.MISSING).withTransaction(missing.transaction());
            case Rejection.CallsNotCounted refusal ->
                Problem.INVALID_REQUEST
                        .because("The transaction was begun without a context, as every saga is, so its calls are not"
                                + " counted. Nothing was decided: leave out calls, and list its branches.")
                        .withTransaction(refusal.transaction());
            case Rejection.CallsConflict conflict ->
                Problem.TRANSACTION_COMMITTED
                        .because(CallCount.conflict(conflict.expected(), conflict.committed()))
                        .withTransaction(conflict.transaction());
            case Rejection.TooManyBranches tooMany ->
                Problem.TOO_LARGE
                        .because("A transaction has at most " + Limits.MAX_BRANCHES + " branches.")
                        .withTransaction(tooMany.transaction());
            case Rejection.NotResolvable refusal ->
                Problem.NOT_RESOLVABLE
                        .because("Branch " + refusal.branch()
                                + " cannot be resolved: its transaction is not decided, or the branch has completed. Read"
                                + " the transaction for its state.")
                        .withTransaction(refusal.transaction());
            case Rejection.DatabaseConflict conflict ->
                Problem.DATABASE_CONFLICT.because(
                        "Participant " + conflict.rejected().participant() + " is already registered by "
                                + withDatabases(conflict.registered()) + ", so " + withDatabases(conflict.rejected())
                                + " was not registered: any instance must be able to finish the branches of the others. Point both at the same database, or give each service its own concordat.participant.name.");
            case Rejection.DirectoryFull full ->
                Problem.OVERLOADED.because(
                        "The participant directory is full, so nothing was registered. It holds 10,000 participants and"
                                + " 1,000 instances of each: remove instances that no longer exist, and register again.");
        };
    }

    private static String stateOf(Turn turn) {
        return turn.suspended() ? "suspended after" : turn.isRunning() ? "running in" : "cancelling";
    }

    private static String withDatabases(Instance instance) {
        return instance.databases().stream()
                .map(database -> database.name() + " (" + database.id() + ")")
                .collect(Collectors.joining(", ", "instance " + instance.instance() + " with ", ""));
    }

    private static ProblemException decided(Decided transaction) {
        return Problem.TRANSACTION_DECIDED
                .because("The decision is to " + transaction.decision().wireName()
                        + ", so no branch can be added: do the work in a new transaction.")
                .withTransaction(transaction.id());
    }

    private static ProblemException votesMissing(Rejection.VotesMissing missing) {
        String branches = missing.branches().stream()
                .map(Branch::id)
                .map(Object::toString)
                .collect(Collectors.joining(", "));
        return Problem.UNAVAILABLE
                .because("The vote of branch " + branches
                        + " could not be obtained, and nothing was decided: retry the request.")
                .withTransaction(missing.transaction());
    }
}
