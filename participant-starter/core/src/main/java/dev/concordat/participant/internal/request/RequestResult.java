package dev.concordat.participant.internal.request;

import dev.concordat.protocol.ProblemType;
import java.time.Duration;

/** What became of a request to the coordinators. */
public sealed interface RequestResult {

    /** Some node answered for good: neither overloaded nor without a leader. */
    record Answered(int status, String body) implements RequestResult {

        /**
         * Whether it speaks of what was decided, by whichever request. Any other answer is that of one node about one
         * request, and says nothing of what the same request did at another node.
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
     * Every attempt is known to have decided nothing: refused connections, and refusals that promise it.
     *
     * @param detail for people
     * @param away how long the node wants to be left alone; zero if it did not say
     */
    record NotDelivered(String detail, Duration away) implements RequestResult {

        /** By a node that does not mind being asked again. */
        public NotDelivered(String detail) {
            this(detail, Duration.ZERO);
        }

        @Override
        public String toString() {
            return detail;
        }
    }

    /** Some attempt may have been carried out, and no answer came. */
    record Lost(String detail) implements RequestResult {
        @Override
        public String toString() {
            return detail;
        }
    }

    /**
     * What one attempt came to. Whatever is not a success counts only as the problem of a coordinator. The page of a
     * proxy, whatever its status, may come after it passed the request on, and says nothing of what was decided then.
     *
     * @param status of HTTP
     * @param type of the problem; empty if it is none
     * @param from who answered, for people
     */
    static RequestResult of(int status, String type, String body, String from) {
        return of(status, type, body, from, Duration.ZERO);
    }

    /**
     * The same with what the node said of when to come again.
     *
     * @param retryAfter zero if it did not say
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

    /** Whether a problem is one of the contract. */
    static boolean isOfACoordinator(String type) {
        return !ProblemType.slugOf(type).isEmpty();
    }

    /** Not so without a leader: one is there sooner than the whole second that is the least a header can name. */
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
