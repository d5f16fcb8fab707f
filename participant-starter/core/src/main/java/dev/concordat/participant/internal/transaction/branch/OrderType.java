package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.WireName;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An {@link Order} together with the type of its result, which an enum cannot express.
 *
 * @param success the result that confirms the order, and that must therefore be durable
 * @param retry the result that makes the coordinator repeat the order; null if there is none
 * @param transitions the order's part of the {@link BranchStateMachine}
 */
public record OrderType<R extends WireName>(
        Order order, R success, @Nullable R retry, Function<BranchEvidence, BranchAction<R>> transitions) {

    public static final OrderType<Vote> PREPARE =
            new OrderType<>(Order.PREPARE, Vote.PREPARED, null, BranchStateMachine::onPrepare);
    public static final OrderType<CommitResult> COMMIT =
            new OrderType<>(Order.COMMIT, CommitResult.DONE, CommitResult.RETRY, BranchStateMachine::onCommit);
    public static final OrderType<AbortResult> ABORT =
            new OrderType<>(Order.ABORT, AbortResult.DONE, AbortResult.RETRY, BranchStateMachine::onAbort);

    /** Returns the type of an order that is known only at run time. */
    public static OrderType<?> of(Order order) {
        return switch (order) {
            case PREPARE -> PREPARE;
            case COMMIT -> COMMIT;
            case ABORT -> ABORT;
        };
    }
}
