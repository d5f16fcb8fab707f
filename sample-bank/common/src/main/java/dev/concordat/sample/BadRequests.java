package dev.concordat.sample;

import org.springframework.http.converter.HttpMessageNotReadableException;
import org.springframework.web.bind.MissingRequestHeaderException;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/** Explains a request that Spring rejected with 400, naming the field or header at fault. */
final class BadRequests {

    private static final String NO_OBJECT = "The body must be a JSON object, with nothing after it.";

    private BadRequests() {}

    static Problem problem(Exception failure) {
        return switch (failure) {
            case MissingRequestHeaderException missing ->
                Problem.invalidRequest("The header " + missing.getHeaderName() + " is missing.");
            case HttpMessageNotReadableException body -> unreadable(body.getMostSpecificCause());
            default -> Problem.invalidRequest("The request is malformed; check its path, parameters and headers.");
        };
    }

    private static Problem unreadable(Throwable cause) {
        return switch (cause) {
            case ProblemException problemException -> problemException.problem();
            case UnrecognizedPropertyException unknown ->
                Problem.invalidRequest("The field " + unknown.getPropertyName() + " is unknown; the fields are "
                        + unknown.getKnownPropertyIds() + ".");
            case MismatchedInputException mismatch -> Problem.invalidRequest(wrongType(mismatch));
            case StreamReadException malformed -> Problem.invalidRequest(syntaxError(malformed));
            default -> Problem.invalidRequest(NO_OBJECT);
        };
    }

    private static String wrongType(MismatchedInputException mismatch) {
        if (mismatch.getPath().isEmpty()) {
            return NO_OBJECT;
        }
        return "The field " + mismatch.getPath().getLast().getPropertyName()
                + (mismatch.getTargetType() == String.class
                        ? " must be a JSON string; put its value in double quotes."
                        : " has the wrong JSON type.");
    }

    private static String syntaxError(StreamReadException malformed) {
        TokenStreamLocation location = malformed.getLocation();
        return "The body is not valid JSON"
                + (location == null ? "" : " at line " + location.getLineNr() + ", column " + location.getColumnNr())
                + ": "
                + malformed.getOriginalMessage().replaceAll(" \\(.*", "") + ".";
    }
}
