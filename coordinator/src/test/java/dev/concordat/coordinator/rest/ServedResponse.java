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
public record ServedResponse(int status, String type, String phase, String reason, String detail) {

    private static final int OK = 200;

    /** Returns the response to a commit request. */
    public static ServedResponse ofCommit(Reply reply) {
        return served(() -> TransactionController.committedOrThrow(reply));
    }

    /** Returns the response for any other reply of the state machine. */
    public static ServedResponse of(Reply reply) {
        return served(() -> switch (reply) {
            case Reply.Accepted accepted -> accepted.transaction();
            case Reply.Rejected rejected -> throw Rejections.problem(rejected.rejection());
            case Reply.InquiryOutcome ignored -> null;
            case Reply.Leased ignored -> null;
            case Reply.OfLocks ignored -> null;
            case Reply.NoResult ignored -> null;
        });
    }

    /**
     * Returns the rejection of a transaction whose time is too far ahead of the node's clock, or null if it is
     * accepted.
     */
    public static @Nullable ServedResponse ofIdTimeCheck(InstantSource clock, TransactionId id) {
        ServedResponse response = served(() -> {
            ServedProblem.checkTime(clock, id);
            return null;
        });
        return response.status() == OK ? null : response;
    }

    /** Returns the response to a request that failed with this exception. */
    public static ServedResponse of(RuntimeException failure) {
        return served(() -> {
            throw failure;
        });
    }

    /** Returns a success response without a transaction. */
    public static ServedResponse ok() {
        return served(() -> null);
    }

    private static ServedResponse served(Supplier<@Nullable GlobalTransaction> response) {
        try {
            GlobalTransaction shown = response.get();
            String phase = shown == null ? "" : shown.status().wireName();
            var reason = shown == null ? null : ViewMapper.reasonOf(shown);
            return new ServedResponse(OK, "", phase, reason == null ? "" : reason.wireName(), "");
        } catch (RuntimeException failure) {
            ServedProblem problem = ServedProblem.of(failure);
            return new ServedResponse(problem.status(), problem.type(), "", problem.reason(), problem.detail());
        }
    }
}
