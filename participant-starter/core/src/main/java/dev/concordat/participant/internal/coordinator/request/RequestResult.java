package dev.concordat.participant.internal.coordinator.request;

import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.internal.StarterAgent;
import java.time.Duration;

/** The result of a request to the coordinators. */
public sealed interface RequestResult {

    /** A node returned a definitive response: it was neither overloaded nor without a leader. */
    record Responded(int status, String body) implements RequestResult {

        /**
         * Whether the response reports the decision, regardless of which request caused it. Any other response concerns
         * one attempt on one node, and proves nothing about the same request on another node.
         */
        public boolean isConclusive() {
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
     * @param retryAfter the back-off that the node requested; zero if it requested none
     * @param lasting whether every node would reject the request until an operator acts, so that a retry is useless
     */
    record NotDelivered(String detail, Duration retryAfter, boolean lasting) implements RequestResult {

        /** How the detail of a failed TLS handshake begins. */
        public static final String TLS_FAILURE = "no TLS connection to ";

        /** Creates a result without a requested back-off. */
        public NotDelivered(String detail) {
            this(detail, Duration.ZERO);
        }

        /** Creates a result after which a retry may succeed. */
        public NotDelivered(String detail, Duration retryAfter) {
            this(detail, retryAfter, false);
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
     * @param sender the sender of the response, for messages
     */
    static RequestResult of(int status, String type, String body, String sender) {
        return of(status, type, body, sender, Duration.ZERO);
    }

    /**
     * Classifies a response that may request a back-off.
     *
     * @param retryAfter zero if the node requested none
     */
    static RequestResult of(int status, String type, String body, String sender, Duration retryAfter) {
        if (status < 300 || ProblemType.slugOf(type).equals("cut-unavailable")) {
            return new Responded(status, body);
        }
        String description = sender + " returned " + status;
        if (!isCoordinatorProblem(type)) {
            return new Lost(description + ", but not with a coordinator's problem details");
        }
        if (status == 503 && ProblemType.slugOf(type).equals(StarterAgent.LOW_DISK_SPACE)) {
            return new NotDelivered(
                    description + ", because free space is low on the disks of all coordinators. Keep more than"
                            + " concordat.disk.min-free available there",
                    Duration.ZERO,
                    true);
        }
        if ((status == 503 || status == 429) && guaranteesNoDecision(type)) {
            return new NotDelivered(description, isBusy(type) ? retryAfter : Duration.ZERO);
        }
        return status < 500 && status != 429 ? new Responded(status, body) : new Lost(description);
    }

    /** Whether the problem type is one that the wire contract defines. */
    static boolean isCoordinatorProblem(String type) {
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
    private static boolean guaranteesNoDecision(String type) {
        return switch (ProblemType.slugOf(type)) {
            case "unavailable", "overloaded", "rate-limited", "history-unavailable" -> true;
            default -> false;
        };
    }
}
