package dev.concordat.participant.internal.transaction.branch;

/** Describes each reason for an abort without the details of the case, which may hold personal data. */
final class GeneralSentences {

    private GeneralSentences() {}

    /** The detail is used only for the application's own reason, and for the cycle of a deadlock. */
    static String of(AbortCode code, String detail) {
        return switch (code) {
            case REQUESTED, DEADLOCK -> detail;
            case AUTO_COMMIT_WRITE -> "SQL switched read-only mode off outside a local transaction";
            case BRANCH_REFUSED -> "the starter refused work that could not join the transaction";
            case COORDINATOR_REJECTED -> "a coordinator rejected a request";
            case COORDINATOR_UNAVAILABLE -> "no coordinator accepted a request";
            case DEADLINE_PASSED -> "the transaction timed out";
            case ENDED_ELSEWHERE -> "SQL or the unwrapped connection ended a local transaction";
            case FAILED_CALL -> "a call failed after a step of the saga may have taken effect";
            case FAILED_WORK -> "a task on another thread failed";
            case HELD_TWICE -> "two instances of one service held work of the transaction";
            case HELD_WITH_FAILED_WORK -> "the work of a failed call could not be separated from other work";
            case INVALID_SIGNATURE -> "a called service refused the signature of a call";
            case LOCK_LOST -> "a timed lock ended before its release";
            case LOST_CALL -> "a call was lost or repeated, so its work is uncertain";
            case MALFORMED_ANSWER -> "a called service sent a malformed Concordat header";
            case NO_PARTICIPANT -> "a called service responded without the Concordat headers";
            case PARTICIPANT_UNREACHABLE -> "a service shut down before it could vote";
            case ROLLED_BACK -> "a local transaction was rolled back, so its work is missing";
            case SAGA_UNSUPPORTED -> "a called service does not support sagas";
            case STILL_OPEN -> "a call or local transaction was still open at the end";
            case STRAY_THREAD -> "a thread without the transaction context tried to write";
            case STREAMING_CALL -> "a gRPC stream could not join the transaction";
            case TLS_FAILURE -> "the TLS handshake with the coordinators failed";
            case TOO_LARGE -> "the transaction exceeded a limit on its size";
            case UNDONE_CALL ->
                "a call failed and its work was undone, but an error page, a filter or a proxy returned a success";
            case UNDONE_INNER_WORK -> "a rollback also undid the work of a nested call or task";
            case UNFINISHED_WORK -> "a task on another thread was unfinished or abandoned";
            case UNLISTED_HOST -> "a call to a host outside concordat.propagation.hosts could write";
            case UNSEEN_WORK -> "work ran on a thread or connection outside the transaction";
            case VOTE_REFUSED -> "a branch could not be prepared";
            case WRONG_CLUSTER -> "a branch was prepared for another coordinator cluster";
        };
    }
}
