package dev.concordat.coordinator.lra;

import org.jspecify.annotations.Nullable;

/**
 * What the response to a callback means.
 *
 * @param detail describes the response to an operator
 * @param statusUrl the status link that a 202 response named
 */
record CallbackResult(Kind kind, String detail, @Nullable String statusUrl) {

    /** The possible meanings. */
    enum Kind {
        DONE,
        /** The participant will never complete or compensate. */
        FAILED,
        /** The participant is still working, or its state is unknown. */
        UNFINISHED,
        /** The participant has not received the call to complete or compensate. */
        NOT_RECEIVED
    }

    static Kind interpret(LraCallback callback, int code, String body) {
        // A resource that produces JSON quotes the status.
        String status = body.strip().replace("\"", "");
        if (code == 410) {
            return Kind.DONE;
        }
        boolean closing = callback.lra().status().isClose();
        // Helidon sends 202 for a method that returns ParticipantStatus.Completed.
        int correctedCode = code == 202 && status.equals("Completed") ? 200 : code;
        return switch (callback.relation()) {
            case COMPLETE, COMPENSATE -> ofCall(closing ? correctedCode : code, status, closing);
            case STATUS -> ofStatus(correctedCode, status, closing);
            case FORGET, AFTER, LEAVE -> isSuccess(code) ? Kind.DONE : Kind.UNFINISHED;
        };
    }

    private static Kind ofCall(int code, String status, boolean closing) {
        Kind byCode = isSuccess(code) ? Kind.DONE : Kind.UNFINISHED;
        return switch (status) {
            // The specification prescribes 409. Participants written for Narayana also use 200 and 500.
            case "FailedToComplete", "FailedToCompensate" ->
                code == 409 || code == 200 || code == 500 ? Kind.FAILED : Kind.UNFINISHED;
            case "Completed", "Compensated" ->
                code == 409 || (code == 200 && status.equals("Completed") != closing) ? Kind.FAILED : byCode;
            case "Active", "Completing", "Compensating" -> Kind.UNFINISHED;
            default -> byCode;
        };
    }

    /** Interprets a status. If the link is unusable, repeating the call is the only way to learn the result. */
    private static Kind ofStatus(int code, String status, boolean closing) {
        // Helidon reports a failure with 409 on this link too.
        if (code != 200 && !(code == 409 && status.startsWith("FailedTo"))) {
            return code == 202 || code >= 500 ? Kind.UNFINISHED : Kind.NOT_RECEIVED;
        }
        return switch (status) {
            case "FailedToComplete", "FailedToCompensate" -> Kind.FAILED;
            case "Completing", "Compensating" -> Kind.UNFINISHED;
            case "Completed" -> closing ? Kind.DONE : Kind.NOT_RECEIVED;
            // Narayana's client also reports this after a complete method that returns CompletionStage<Void>.
            case "Compensated" -> Kind.DONE;
            default -> Kind.NOT_RECEIVED;
        };
    }

    private static boolean isSuccess(int code) {
        return code == 200 || code == 204;
    }
}
