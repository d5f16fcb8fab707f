package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.TurnPrefix;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An error response of the wire contract. */
final class Problem extends RuntimeException {

    private final Body body;

    Problem(int status, String slug, String detail) {
        this(status, slug, detail, null);
    }

    private Problem(int status, String slug, String detail, @Nullable String reason) {
        super(detail, null, false, false);
        body = new Body(ProblemType.PAGE + slug, slug, status, detail, reason);
    }

    static Problem invalid(String detail) {
        return new Problem(400, "invalid-request", detail);
    }

    static Problem conflict(String slug, String detail) {
        return new Problem(409, slug, detail);
    }

    static Problem turnCancelled() {
        return conflict(TurnPrefix.CANCELLED, "The request belongs to a turn of the saga that was cancelled.");
    }

    static TransactionView requireNotAborted(TransactionView view) {
        return requireNotAborted(view, Optional.empty());
    }

    static TransactionView requireNotAborted(TransactionView view, Optional<String> cause) {
        if (view.reason() != null) {
            throw new Problem(409, "transaction-aborted", detail(view, view.reason(), cause), view.reason());
        }
        return view;
    }

    /** Names the participants that have refused or not voted, as a coordinator does. */
    private static String detail(TransactionView view, String reason, Optional<String> cause) {
        String refusing = participants(view, Vote.REFUSED.wireName());
        if (!refusing.isEmpty()) {
            return "Participant " + refusing + " refused"
                    + cause.map(text -> " (" + text + ")").orElse("") + ".";
        }
        boolean lacksVotes = reason.equals(AbortReason.PARTICIPANT_UNREACHABLE.wireName())
                || reason.equals(AbortReason.PREPARE_TIMEOUT.wireName());
        return cause.orElse(
                lacksVotes
                        ? "Participant " + participants(view, null) + " gave no vote."
                        : "The transaction is aborted.");
    }

    private static String participants(TransactionView view, @Nullable String vote) {
        return view.branches().stream()
                .filter(branch -> Objects.equals(branch.vote(), vote))
                .map(BranchView::participant)
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** Returns a field of a request body, which is null if the client left it out. */
    static <T> T required(@Nullable T value, String field) {
        if (value == null) {
            throw invalid("The field " + field + " is required.");
        }
        return value;
    }

    Response response() {
        return new Response(body.status(), body);
    }

    record Body(
            String type,
            String title,
            int status,
            @Nullable String detail,
            @Nullable String reason) {}
}
