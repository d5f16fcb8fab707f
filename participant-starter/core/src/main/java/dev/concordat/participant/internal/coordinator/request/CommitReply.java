package dev.concordat.participant.internal.coordinator.request;

import dev.concordat.participant.internal.transaction.branch.AbortCode;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The coordinators' decision, as seen by the client that requested a commit or an abort. */
public sealed interface CommitReply {

    /**
     * The decision to commit is durable.
     *
     * @param completed whether every participant has committed, so that subsequent reads see the changes
     */
    record Committed(boolean completed) implements CommitReply {
        @Override
        public String toString() {
            return completed ? "committed" : "committed, not yet confirmed by all participants";
        }
    }

    /**
     * The decision to abort is durable.
     *
     * @param detail the coordinator's explanation, such as the cycle of a deadlock
     */
    record Aborted(String reason, @Nullable String detail) implements CommitReply {

        public Aborted(String reason) {
            this(reason, null);
        }

        @Override
        public String toString() {
            return "aborted (" + reason + ")";
        }
    }

    /**
     * This request has not caused a decision and never will.
     *
     * @param reason the abort reason to report
     */
    record NothingDecided(String reason, String detail) implements CommitReply {

        /** The reason if a retry may succeed. */
        public static final String UNAVAILABLE = AbortCode.COORDINATOR_UNAVAILABLE.wireName();

        /** The reason if a retry would be rejected too. */
        public static final String REJECTED = AbortCode.COORDINATOR_REJECTED.wireName();

        /** The reason if the last attempt failed in the TLS handshake. */
        public static final String TLS_FAILURE = AbortCode.TLS_FAILURE.wireName();

        /** Creates the reply for a request that no coordinator accepted. */
        public NothingDecided(String detail) {
            this(reasonWithoutResponse(detail), detail);
        }

        /** Returns the abort reason for any request that got no response, from the text that describes its result. */
        public static String reasonWithoutResponse(String detail) {
            return detail.contains(RequestResult.NotDelivered.TLS_FAILURE) ? TLS_FAILURE : UNAVAILABLE;
        }

        @Override
        public String toString() {
            return "not decided (" + detail + ")";
        }
    }

    /** It is unknown whether a decision was made. */
    record Unknown(@Nullable String detail) implements CommitReply {
        @Override
        public String toString() {
            return detail == null ? "outcome unknown" : "outcome unknown (" + detail + ")";
        }
    }

    /** Converts a request's result into a decision; {@code parser} parses a coordinator's response. */
    static CommitReply of(RequestResult result, Function<RequestResult.Responded, DecisionResponse> parser) {
        if (result instanceof RequestResult.Responded response) {
            return parser.apply(response).toReply();
        }
        if (result instanceof RequestResult.NotDelivered notDelivered) {
            return new NothingDecided(notDelivered.detail());
        }
        if (result instanceof RequestResult.Lost lost) {
            return new Unknown(lost.detail());
        }
        throw new IllegalArgumentException("no such result: " + result);
    }
}
