package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Lock;
import dev.concordat.coordinator.transaction.LockResult;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.LockName;
import java.util.List;
import java.util.Locale;

/** Converts the replies to lock operations into results or problems. */
final class LockProblems {

    private LockProblems() {}

    /**
     * Returns the locks that were granted or renewed; none after a release.
     *
     * @throws ProblemException if the operation was refused
     */
    static List<Lock> locksOrThrow(Reply reply, LockViews views) {
        if (reply instanceof Reply.Rejected rejected
                && rejected.rejection() instanceof Rejection.AlreadyDecided decided) {
            throw decided(decided.transaction());
        }
        return switch (Rejections.expect(Reply.OfLocks.class, reply).result()) {
            case LockResult.Granted granted -> granted.locks();
            case LockResult.Done done -> List.of();
            case LockResult.Queued queued -> throw Rejections.unexpected(reply);
            case LockResult.Held held -> throw held(held, views);
            case LockResult.Lost lost ->
                throw Problem.LOCK_LOST.because(
                        "Lock '" + lost.name() + "' has expired or was released, and may have had"
                                + " another holder since: stop the work that it guarded, and acquire it again without a token.");
            case LockResult.NotOwner refusal -> throw notOwner(refusal.name());
            case LockResult.LimitReached reached -> throw limitReached(reached.limit());
            case LockResult.Closed closed ->
                throw Problem.UNAVAILABLE.because("No lock was acquired: the cluster was restored from a backup, and"
                        + " locks of the lost cluster may be in use until "
                        + closed.until().instant() + ". Retry after that time.");
        };
    }

    static ProblemException notOwner(LockName name) {
        return Problem.FORBIDDEN.because("Lock '" + name
                + "' belongs to another principal: use the credentials that acquired it. Nothing was done.");
    }

    static ProblemException limitReached(LockResult.Limit limit) {
        String maximum = String.format(Locale.ROOT, "%,d", limit.maximum());
        return switch (limit) {
            case LOCKS_OF_TRANSACTION ->
                Problem.TOO_LARGE.because("A transaction has at most " + maximum + " locks: use fewer, coarser locks.");
            case LOCKS ->
                Problem.OVERLOADED.because(
                        "No lock was acquired, because the cluster holds at most " + maximum + " locks: retry later.");
            case WAITERS_OF_LOCK ->
                Problem.OVERLOADED.because("No lock was acquired, because " + maximum
                        + " requests already wait for this lock: retry later.");
            case WAITERS ->
                Problem.OVERLOADED.because(
                        "No lock was acquired, because " + maximum + " requests already wait for locks: retry later.");
        };
    }

    private static ProblemException held(LockResult.Held held, LockViews views) {
        Lock lock = held.lock();
        String state = lock == null ? "had an earlier request or holder" : "is held by " + views.describeHolder(lock);
        return Problem.LOCK_HELD.because("Lock '" + held.name() + "' " + state
                + ", so this request changed no lock. To acquire it, retry later or with a longer wait.");
    }

    private static ProblemException decided(Decided transaction) {
        AbortReason reason = ViewMapper.reasonOf(transaction);
        return reason == null
                ? Problem.TRANSACTION_DECIDED
                        .because("The decision is to commit, so no lock can be added: use a new transaction.")
                        .withTransaction(transaction.id())
                : AbortProblems.of(transaction, reason);
    }
}
