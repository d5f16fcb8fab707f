package dev.concordat.coordinator.web.problem;

import dev.concordat.coordinator.runtime.IndeterminateException;
import dev.concordat.coordinator.runtime.InsufficientSpaceException;
import dev.concordat.coordinator.runtime.LevelTooLowException;
import dev.concordat.coordinator.runtime.OverloadedException;
import dev.concordat.coordinator.runtime.RecentlyRestoredException;
import dev.concordat.coordinator.runtime.ShuttingDownException;
import dev.concordat.coordinator.runtime.UnavailableException;
import dev.concordat.coordinator.runtime.VotesPendingException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.apache.catalina.connector.ClientAbortException;
import org.apache.coyote.CloseNowException;
import org.apache.tomcat.util.http.InvalidParameterException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.converter.HttpMessageNotReadableException;
import org.springframework.web.ErrorResponse;
import org.springframework.web.HttpMediaTypeNotAcceptableException;
import org.springframework.web.HttpMediaTypeNotSupportedException;
import org.springframework.web.HttpRequestMethodNotSupportedException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.context.request.async.AsyncRequestNotUsableException;
import org.springframework.web.servlet.resource.NoResourceFoundException;

/** Converts every exception that ends a request to a problem response. */
@RestControllerAdvice
public final class ProblemAdvice {

    private static final Logger LOGGER = LoggerFactory.getLogger(ProblemAdvice.class);

    /** Statuses for unsupported transfer codings and HTTP versions: client errors, although the codes are 5xx. */
    private static final Set<Integer> UNSUPPORTED_PROTOCOL_STATUSES = Set.of(501, 505);

    /** The problems that describe only the request and imply nothing about a transaction. */
    private static final Set<Problem> REQUEST_PROBLEMS = EnumSet.of(
            Problem.INVALID_REQUEST,
            Problem.UNAUTHENTICATED,
            Problem.FORBIDDEN,
            Problem.NOT_FOUND,
            Problem.METHOD_NOT_ALLOWED,
            Problem.NOT_ACCEPTABLE,
            Problem.TOO_LARGE,
            Problem.UNSUPPORTED_MEDIA_TYPE);

    private final ProblemWriter writer;

    ProblemAdvice(ProblemWriter writer) {
        this.writer = writer;
    }

    @ExceptionHandler
    void handle(Exception failure, HttpServletRequest request, HttpServletResponse response) throws IOException {
        if (isClientDisconnect(failure)) {
            LOGGER.atDebug().setCause(failure).log("The client closed the connection");
            return;
        }
        if (failure instanceof HttpRequestMethodNotSupportedException method && method.getSupportedMethods() != null) {
            response.setHeader(HttpHeaders.ALLOW, String.join(", ", method.getSupportedMethods()));
        }
        writer.write(problemOf(failure), request, response);
    }

    /**
     * Only the connection of the request throws these types. Spring's {@code DisconnectedClientHelper} also accepts any "Broken pipe"
     * or {@code EOFException}, which would hide a failed connection to the history database or to another node.
     */
    private static boolean isClientDisconnect(@Nullable Throwable failure) {
        return switch (failure) {
            case null -> false;
            case AsyncRequestNotUsableException _, ClientAbortException _, CloseNowException _ -> true;
            default -> isClientDisconnect(failure.getCause());
        };
    }

    /** Maps a failure to the problem that the client receives. */
    public static ProblemException problemOf(Exception failure) {
        return switch (failure) {
            case ProblemException problem -> problem;
            case LevelTooLowException levelTooLow ->
                Problem.UNAVAILABLE.because(
                        "Nothing was decided by this call, because " + levelTooLow.getMessage() + ". Then retry.");
            case UnavailableException unavailable ->
                Problem.UNAVAILABLE.because(
                        "No leader could be reached, so nothing was decided by this call: retry on this node or"
                                + " another.");
            case RecentlyRestoredException restored ->
                Problem.UNAVAILABLE.because("Nothing was begun: " + restored.getMessage() + ". Retry after that time.");
            case ShuttingDownException stopping ->
                Problem.UNAVAILABLE.because(
                        "No lock was acquired, because this node is shutting down: retry on another node.");
            case InsufficientSpaceException full
            when full.isOnAllDisks() ->
                Problem.LOW_DISK_SPACE.because("Rejected before anything was decided, because free space is low ("
                        + full.getMessage() + "): free disk space on the nodes, and then retry with the same body.");
            case InsufficientSpaceException noSpace ->
                Problem.UNAVAILABLE.because("Rejected before anything was decided, because free space is low ("
                        + noSpace.getMessage() + "): retry later with the same body, or on another node.");
            case OverloadedException overloaded ->
                Problem.OVERLOADED.because("Rejected before anything was decided, because " + overloaded.getMessage()
                        + ": retry later with the same body.");
            case VotesPendingException pending ->
                Problem.VOTES_PENDING.because(
                        "Nothing was decided, because the batch did not obtain all votes of this commit:"
                                + " send it alone, to /v1/transactions/{id}/commit.");
            case IndeterminateException indeterminate ->
                Problem.OUTCOME_UNKNOWN.because(
                        "The cluster did not respond in time. The outcome is unknown: the command may or may not"
                                + " have been applied. Retry with the same body, on this node or another.");
            case NoResourceFoundException notFound ->
                Problem.NOT_FOUND.because("There is no such path; /v3/api-docs lists the available paths.");
            case HttpRequestMethodNotSupportedException method ->
                Problem.METHOD_NOT_ALLOWED.because(
                        method.getMethod() + " is not supported here; the Allow header lists the supported methods.");
            case HttpMediaTypeNotSupportedException type ->
                Problem.UNSUPPORTED_MEDIA_TYPE.because("Send the body as Content-Type: application/json.");
            case HttpMediaTypeNotAcceptableException type ->
                Problem.NOT_ACCEPTABLE.because(
                        "Responses are application/json: omit the Accept header or allow that type.");
            case HttpMessageNotReadableException body ->
                Problem.INVALID_REQUEST.because("The body is missing or cannot be read: send a JSON object.");
            case InvalidParameterException parameters ->
                Problem.INVALID_REQUEST.because("The query cannot be read: URL-encode its parameters.");
            case ErrorResponse error -> ofStatus(error.getStatusCode().value());
            default -> unexpected(failure);
        };
    }

    /**
     * Returns the problem for an error of which only the status is known. It never states a transaction's outcome or
     * promises that nothing was decided.
     */
    static ProblemException ofStatus(int status) {
        for (Problem problem : REQUEST_PROBLEMS) {
            if (problem.status() == status) {
                return problem.because(
                        problem.title() + ": correct the request according to /v3/api-docs and send it again.");
            }
        }
        return status < 500 || UNSUPPORTED_PROTOCOL_STATUSES.contains(status)
                ? Problem.INVALID_REQUEST.because(
                        String.format(Locale.ROOT, "The request was refused with status %d: correct it.", status))
                : Problem.INTERNAL_ERROR.because("The outcome is unknown: retry with the same body.");
    }

    private static ProblemException unexpected(Exception failure) {
        LOGGER.atError().setCause(failure).log("Request failed");
        return Problem.INTERNAL_ERROR.because(
                "The outcome is unknown: retry with the same body, and report this error.");
    }
}
