package dev.concordat.coordinator.web.problem;

import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.protocol.TransactionId;
import java.time.InstantSource;

/**
 * The HTTP form of a failure, mapped by the same rules as in the controllers.
 *
 * @param reason empty if there is none
 */
public record ServedProblem(int status, String type, String reason, String detail) {

    /** Returns the problem for a request that failed with this exception. */
    public static ServedProblem of(RuntimeException failure) {
        ProblemView view = ProblemAdvice.problemOf(failure).view(null, new HistoryLink(false));
        return new ServedProblem(
                view.status(), view.type().toString(), view.reason() == null ? "" : view.reason(), view.detail());
    }

    /** Rejects a transaction whose time is too far ahead of the node's clock. */
    public static void checkTime(InstantSource clock, TransactionId id) {
        new Identifiers(clock).requireNotFuture(id);
    }
}
