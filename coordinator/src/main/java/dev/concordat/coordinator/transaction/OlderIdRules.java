package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.TurnPrefix;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Limits what a log decides about an id that is older than its {@linkplain LogStart start} (I14). A lost log may have decided
 * that id, and delivered a part of the decision. But the id may also be new, because its initiator's clock is behind.
 *
 * <p>So a decision needs evidence that holds whatever a lost log did. A commit needs votes that this cluster has requested, and an
 * abort needs the initiator's statement that it has ruled out a commit. No other branch than the listed ones follows a decision
 * without that statement.
 *
 * <p>These rules restrict what a node proposes and returns, and never how an entry changes the state.
 */
public final class OlderIdRules {

    /** How much older than the log an id may be for its initiator to decide it. */
    private static final Duration ALLOWED_SKEW = Limits.MAX_AHEAD;

    private OlderIdRules() {}

    /**
     * Whether a decision about the id still needs that evidence. It does although a lock request has begun the transaction here,
     * because a call that its initiator gave up can send that request after the commit. A saga that began here needs none.
     */
    public static boolean needsEvidence(CoordinatorState state, TransactionId id) {
        if (!LogStart.isAfter(state, id)) {
            return false;
        }
        return switch (state.find(id)) {
            case null -> !state.table().mayBeLost(id);
            case Committing _, Committed _ -> false;
            case GlobalTransaction known -> !known.isSaga() && !isAbortedOnRequest(known);
        };
    }

    /** Whether a branch that the transaction's decision does not list is certainly not part of any commit. */
    static boolean presumesAbort(CoordinatorState state, GlobalTransaction transaction) {
        return !LogStart.isAfter(state, transaction.id()) || (!transaction.isSaga() && isAbortedOnRequest(transaction));
    }

    private static boolean isAbortedOnRequest(GlobalTransaction transaction) {
        return (transaction instanceof Aborting open && open.reason() == AbortReason.REQUESTED)
                || (transaction instanceof Aborted ended && ended.reason() == AbortReason.REQUESTED);
    }

    /**
     * Returns why the command must not be proposed, or null if it may. The proposer of a commit has requested the votes, and the
     * proposer of a {@code REQUESTED} abort has the initiator's statement.
     */
    public static @Nullable Rejection refusalOf(CoordinatorState state, Command command) {
        TransactionId id = decidedOrBegunBy(command);
        if (id == null || !needsEvidence(state, id)) {
            return null;
        }
        GlobalTransaction known = state.find(id);
        LogTime start = LogStart.of(state);
        if (known == null && id.createdAtMillis() < start.minus(ALLOWED_SKEW).millis()) {
            return new Rejection.OlderThanLog(id, start);
        }
        return switch (command) {
            case Command.DecideAbort abort
            when abort.reason() != AbortReason.REQUESTED -> new Rejection.AbortUnproven(id);
            case Command.DecideCommit commit
            when known == null ? needsBegin(commit) : known instanceof Decided -> new Rejection.OlderThanLog(id, start);
            case Command.InquireExpired _ -> new Rejection.OlderThanLog(id, start);
            default -> null;
        };
    }

    private static @Nullable TransactionId decidedOrBegunBy(Command command) {
        return switch (command) {
            case Command.Begin begin -> begin.id();
            case Command.Locking(long _, LockOperation.AcquireForTransaction acquire) ->
                acquire.begin().id();
            case Command.DecideCommit commit -> commit.id();
            case Command.DecideAbort abort -> abort.id();
            case Command.InquireExpired inquiry -> inquiry.id();
            default -> null;
        };
    }

    /** Such a commit relies on what was enlisted, which an unknown transaction can only have done in another log. */
    private static boolean needsBegin(Command.DecideCommit commit) {
        return commit.branches().isEmpty()
                || commit.calls() != null
                || commit.branches().stream().anyMatch(spec -> spec.step() || TurnPrefix.turnOf(spec.branch()) > 0);
    }
}
