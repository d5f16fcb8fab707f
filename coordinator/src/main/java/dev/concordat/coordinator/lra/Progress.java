package dev.concordat.coordinator.lra;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The progress of the callbacks to one participant.
 *
 * @param forgotten whether it has acknowledged {@code forget}
 * @param notified whether it has acknowledged {@code after}
 * @param attempts consecutive callbacks without a final result
 * @param retryAt when the next callback is due; zero for immediately
 * @param error why the last callback had no final result
 * @param location where to query the result of the last call, if its 202 response named that
 */
record Progress(
        State state,
        boolean forgotten,
        boolean notified,
        int attempts,
        long retryAt,
        @Nullable String error,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String location) {

    static final Progress INITIAL = new Progress(State.PENDING, false, false, 0, 0, null, null);

    /** The attempts after which a participant counts as blocked: about a minute of back-off. */
    static final int BLOCKED_ATTEMPTS = 10;

    private static final int MAX_ERROR_LENGTH = 200;

    /** The state of the completion or compensation. */
    enum State {
        PENDING,
        /** The participant may have received the call, so its status is queried before the call is repeated. */
        CALLED,
        DONE,
        FAILED
    }

    Progress in(State newState) {
        return new Progress(newState, forgotten, notified, attempts, retryAt, error, location);
    }

    Progress withLocation(@Nullable String url) {
        return new Progress(state, forgotten, notified, attempts, retryAt, error, url);
    }

    Progress dueNow() {
        return new Progress(state, forgotten, notified, attempts, 0, error, location);
    }

    Progress retrying(long at, String reason) {
        return new Progress(
                state,
                forgotten,
                notified,
                attempts + 1,
                at,
                reason.substring(0, Math.min(reason.length(), MAX_ERROR_LENGTH)),
                location);
    }

    Progress acknowledged(Relation relation) {
        return new Progress(
                state == State.FAILED ? state : State.DONE,
                forgotten || relation == Relation.FORGET,
                notified || relation == Relation.AFTER,
                0,
                0,
                null,
                null);
    }

    /** Returns the progress of a participant that receives no further callbacks. */
    Progress abandoned(boolean outstanding) {
        return new Progress(outstanding ? State.FAILED : state, true, true, 0, 0, "abandoned by an operator", null);
    }
}
