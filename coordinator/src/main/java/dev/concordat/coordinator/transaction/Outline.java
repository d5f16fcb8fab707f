package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.AbortReason;
import org.jspecify.annotations.Nullable;

/**
 * The data that similar finished transactions have in common. Summaries share it, because a service that repeats an
 * operation lists the same branches each time.
 *
 * @param name the transaction name, if any
 * @param owner the owning principal, if any (S25)
 * @param reason why the transactions were aborted, or null if they were committed
 * @param branches the branches with their votes and final states, without timestamps
 * @param kind whether they were sagas
 * @param calls as in {@link Header}
 * @param initiator as in {@link Header}
 * @param operatorAbort as in {@link Header}
 * @param abortDetail the detail of a saga's abort, which a late resume reports; null for other transactions, and below level 12
 */
public record Outline(
        @Nullable String name,
        @Nullable String owner,
        @Nullable AbortReason reason,
        Branches branches,
        TransactionKind kind,
        int calls,
        @Nullable String initiator,
        @Nullable OperatorAbort operatorAbort,
        @Nullable String abortDetail) {

    public Outline(
            @Nullable String name,
            @Nullable String owner,
            @Nullable AbortReason reason,
            Branches branches,
            TransactionKind kind,
            int calls,
            @Nullable String initiator) {
        this(name, owner, reason, branches, kind, calls, initiator, null, null);
    }

    public Outline {
        if (branches.anyOpen() || branches.anyResolved()) {
            throw new IllegalArgumentException("I17: only what ended by itself is summarized");
        }
    }

    static Outline of(Finished finished, boolean keepsAbortDetail) {
        AbortReason reason = switch (finished) {
            case Committed committed -> null;
            case Aborted aborted -> aborted.reason();
        };
        return new Outline(
                finished.header().name(),
                finished.header().owner(),
                reason,
                finished.branches().map(Branch::withoutTimes),
                finished.header().kind(),
                finished.header().calls(),
                finished.header().initiator(),
                finished.header().operatorAbort(),
                keepsAbortDetail && finished.isSaga() ? finished.timeline().abortDetail() : null);
    }

    Outline withoutName() {
        return new Outline(null, owner, reason, branches, kind, calls, initiator, operatorAbort, abortDetail);
    }

    public Status status() {
        return reason == null ? Status.COMMITTED : Status.ABORTED;
    }
}
