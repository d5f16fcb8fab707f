package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.web.problem.ServedProblem;
import dev.concordat.protocol.TransactionId;
import java.time.InstantSource;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP form of a reply, mapped by the same rules as in the controllers, for callers that bypass the server.
 *
 * @param status the HTTP status
 * @param type the problem type; empty if this is not a problem
 * @param phase the transaction's status; empty for a problem or a response without a transaction
 * @param reason the abort reason; empty if none is given
 * @param detail the problem's detail
 */
public record ServedAnswer(int status, String type, String phase, String reason, String detail) {

    private static final int OK = 200;

    /** Returns the response to a commit request. */
    public static ServedAnswer ofCommit(Reply reply) {
        return served(() -> TransactionController.committed(reply));
    }

    /** Returns the response for any other reply of the state machine. */
    public static ServedAnswer of(Reply reply) {
        return served(() -> switch (reply) {
            case Reply.Accepted accepted -> accepted.transaction();
            case Reply.Rejected rejected -> throw Rejections.problem(rejected.rejection());
            case Reply.Answered ignored -> null;
            case Reply.Leased ignored -> null;
            case Reply.OfLocks ignored -> null;
            case Reply.Noted ignored -> null;
        });
    }

    /**
     * Returns the rejection of a transaction whose time is too far ahead of the node's clock, or null if it is
     * accepted.
     */
    public static @Nullable ServedAnswer atTheDoor(InstantSource clock, TransactionId id) {
        ServedAnswer answer = served(() -> {
            ServedProblem.checkTime(clock, id);
            return null;
        });
        return answer.status() == OK ? null : answer;
    }

    /** Returns the response to a request that failed with this exception. */
    public static ServedAnswer of(RuntimeException failure) {
        return served(() -> {
            throw failure;
        });
    }

    /** Returns a success response without a transaction. */
    public static ServedAnswer ok() {
        return served(() -> null);
    }

    private static ServedAnswer served(Supplier<@Nullable GlobalTransaction> answer) {
        try {
            GlobalTransaction shown = answer.get();
            String phase = shown == null ? "" : shown.status().wireName();
            var reason = shown == null ? null : Views.reasonOf(shown);
            return new ServedAnswer(OK, "", phase, reason == null ? "" : reason.wireName(), "");
        } catch (RuntimeException failure) {
            ServedProblem problem = ServedProblem.of(failure);
            return new ServedAnswer(problem.status(), problem.type(), "", problem.reason(), problem.detail());
        }
    }
}
