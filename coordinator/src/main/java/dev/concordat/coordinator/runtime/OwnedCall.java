package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import org.jspecify.annotations.Nullable;

/** A request that only the owner of its transaction, or an operator, may make. */
@FunctionalInterface
interface OwnedCall {

    Reply executeAs(@Nullable String owner, @Nullable String operator);

    /** Executes the request as the caller, and again as an operator if another principal owns the transaction. */
    default Reply execute(Requester requester) {
        return retryAsOperatorIfNeeded(executeAs(requester.principal(), null), requester);
    }

    /**
     * Repeats the request as an operator if it was rejected for ownership and the caller is an operator.
     *
     * @param reply the reply to the same request, made as the caller's principal
     */
    default Reply retryAsOperatorIfNeeded(Reply reply, Requester requester) {
        return needsOperatorRetry(reply, requester) ? executeAs(null, requester.operator()) : reply;
    }

    /** Whether the caller was rejected as not being the owner, and may retry as an operator. */
    static boolean needsOperatorRetry(Reply reply, Requester requester) {
        return requester.operator() != null
                && reply instanceof Reply.Rejected rejected
                && rejected.rejection() instanceof Rejection.NotOwner;
    }
}
