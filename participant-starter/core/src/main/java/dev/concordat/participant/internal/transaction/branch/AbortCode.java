package dev.concordat.participant.internal.transaction.branch;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The reasons for which the starter aborts, which problems.md explains. A reason that another process reports stays a
 * string, because a newer version may have more.
 */
public enum AbortCode {
    AUTO_COMMIT_WRITE,
    BRANCH_REFUSED,
    COORDINATOR_REJECTED,
    COORDINATOR_UNAVAILABLE,
    DEADLINE_PASSED,
    DEADLOCK,
    ENDED_ELSEWHERE,
    FAILED_CALL,
    FAILED_WORK,
    HELD_TWICE,
    HELD_WITH_FAILED_WORK,
    INVALID_SIGNATURE,
    LOCK_LOST,
    LOST_CALL,
    MALFORMED_ANSWER,
    NO_PARTICIPANT,
    PARTICIPANT_UNREACHABLE,
    REQUESTED,
    ROLLED_BACK,
    SAGA_UNSUPPORTED,
    STILL_OPEN,
    STRAY_THREAD,
    STREAMING_CALL,
    TLS_FAILURE,
    TOO_LARGE,
    UNDONE_CALL,
    UNDONE_INNER_WORK,
    UNFINISHED_WORK,
    UNLISTED_HOST,
    UNSEEN_WORK,
    VOTE_REFUSED,
    WRONG_CLUSTER;

    static Optional<AbortCode> find(String wireName) {
        return Stream.of(values())
                .filter(code -> code.wireName().equals(wireName))
                .findFirst();
    }

    /** Returns the form that exceptions and headers have. */
    public String wireName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
