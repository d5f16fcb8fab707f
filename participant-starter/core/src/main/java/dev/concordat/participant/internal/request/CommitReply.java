package dev.concordat.participant.internal.request;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What the coordinators decided, seen by the one who asked for a commit or an abort. */
public sealed interface CommitReply {

    /**
     * Decided to commit, durably.
     *
     * @param carriedOut whether every participant has done so, so that whoever reads next sees it
     */
    record Committed(boolean carriedOut) implements CommitReply {
        @Override
        public String toString() {
            return carriedOut ? "committed" : "committed, not yet confirmed by all participants";
        }
    }

    /** Decided to abort, durably. */
    record Aborted(String reason) implements CommitReply {
        @Override
        public String toString() {
            return "aborted (" + reason + ")";
        }
    }

    /** Nothing was decided by this request, and nothing will be because of it. */
    record NothingDecided(String detail) implements CommitReply {
        @Override
        public String toString() {
            return "not decided (" + detail + ")";
        }
    }

    /** It may or may not have been decided. */
    record Unknown(@Nullable String detail) implements CommitReply {
        @Override
        public String toString() {
            return detail == null ? "outcome unknown" : "outcome unknown (" + detail + ")";
        }
    }

    /** What became of the request, in the words of a decision; an answer is understood by {@code understood}. */
    static CommitReply of(RequestResult reply, Function<RequestResult.Answered, DecisionAnswer> understood) {
        if (reply instanceof RequestResult.Answered answered) {
            return understood.apply(answered).read();
        }
        if (reply instanceof RequestResult.NotDelivered notDelivered) {
            return new NothingDecided(notDelivered.detail());
        }
        if (reply instanceof RequestResult.Lost lost) {
            return new Unknown(lost.detail());
        }
        throw new IllegalArgumentException("no such result: " + reply);
    }
}
