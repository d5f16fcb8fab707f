package dev.concordat.participant.internal.request;

import dev.concordat.protocol.ProblemType;
import java.time.Duration;

/** The result of a request to the coordinators. */
public sealed interface RequestResult {

    /** A node returned a definitive response: it was neither overloaded nor without a leader. */
    record Answered(int status, String body) implements RequestResult {

        /**
         * Whether the response reports the decision, regardless of which request caused it. Any other response concerns
         * one attempt on one node, and proves nothing about the same request on another node.
         */
        public boolean settles() {
            return (status >= 200 && status < 300) || status == 409;
        }

        @Override
        public String toString() {
            return "status " + status + " " + body;
        }
    }

    /**
     * Every attempt is known to have decided nothing: the connection was refused, or the rejection guarantees it.
     *
     * @param detail human-readable explanation
     * @param away the back-off that the node requested; zero if it requested none
     */
    record NotDelivered(String detail, Duration away) implements RequestResult {

        /** Creates a result without a requested back-off. */
        public NotDelivered(String detail) {
            this(detail, Duration.ZERO);
        }

        @Override
        public String toString() {
            return detail;
        }
    }

    /** An attempt may have been executed, but no response arrived. */
    record Lost(String detail) implements RequestResult {
        @Override
        public String toString() {
            return detail;
        }
    }

    /**
     * Classifies the response to one attempt. An error counts only if it is a coordinator's problem details. A proxy's
     * error page, with any status, may arrive after the proxy has forwarded the request, and proves nothing about the
     * decision.
     *
     * @param status the HTTP status
     * @param type the problem type; empty if the response is not a problem
     * @param from the sender of the response, for messages
     */
    static RequestResult of(int status, String type, String body, String from) {
        return of(status, type, body, from, Duration.ZERO);
    }

    /**
     * Classifies a response that may request a back-off.
     *
     * @param retryAfter zero if the node requested none
     */
    static RequestResult of(int status, String type, String body, String from, Duration retryAfter) {
        if (status < 300) {
            return new Answered(status, body);
        }
        String said = from + " returned " + status;
        if (!isOfACoordinator(type)) {
            return new Lost(said + ", but not with a coordinator's problem details");
        }
        if ((status == 503 || status == 429) && promises(type)) {
            return new NotDelivered(said, isBusy(type) ? retryAfter : Duration.ZERO);
        }
        return status < 500 && status != 429 ? new Answered(status, body) : new Lost(said);
    }

    /** Whether the problem type is one that the wire contract defines. */
    static boolean isOfACoordinator(String type) {
        return !ProblemType.slugOf(type).isEmpty();
    }

    /**
     * Whether to honour Retry-After. Not for a missing leader: an election ends sooner than the header's minimum of one
     * second.
     */
    private static boolean isBusy(String type) {
        String slug = ProblemType.slugOf(type);
        return slug.equals("overloaded") || slug.equals("rate-limited");
    }

    /** With these problems a coordinator promises that nothing was decided by this call (contract.md 2). */
    private static boolean promises(String type) {
        return switch (ProblemType.slugOf(type)) {
            case "unavailable", "overloaded", "rate-limited", "history-unavailable" -> true;
            default -> false;
        };
    }
}
