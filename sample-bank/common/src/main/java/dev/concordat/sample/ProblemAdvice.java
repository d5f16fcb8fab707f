package dev.concordat.sample;

import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.context.request.WebRequest;
import org.springframework.web.servlet.mvc.method.annotation.ResponseEntityExceptionHandler;

/** Renders every rejection, including Spring's own, as problem details with one of the sample's types. */
@RestControllerAdvice
public class ProblemAdvice extends ResponseEntityExceptionHandler {

    @ExceptionHandler
    ResponseEntity<Object> handleProblem(ProblemException e) {
        return toResponse(e.problem(), new HttpHeaders());
    }

    @Override
    protected ResponseEntity<Object> handleExceptionInternal(
            Exception e, @Nullable Object body, HttpHeaders headers, HttpStatusCode status, WebRequest request) {
        Problem problem = status.isSameCodeAs(HttpStatus.BAD_REQUEST)
                ? BadRequests.problem(e)
                : standard(HttpStatus.valueOf(status.value()));
        return toResponse(problem, headers);
    }

    private static ResponseEntity<Object> toResponse(Problem problem, HttpHeaders headers) {
        return ResponseEntity.status(problem.status()).headers(headers).body(problem.toDetail());
    }

    private static Problem standard(HttpStatus status) {
        return switch (status) {
            case NOT_FOUND ->
                new Problem(status, "not-found", "Not found", "No such resource; see the README for the endpoints.");
            case METHOD_NOT_ALLOWED ->
                new Problem(status, "method-not-allowed", "Method not allowed", "Use a method of the Allow header.");
            case UNSUPPORTED_MEDIA_TYPE ->
                new Problem(status, "unsupported-media-type", "Unsupported media type", "Send application/json.");
            default -> {
                String remedy = status.is5xxServerError() ? "See the service's log." : "Correct the request.";
                yield new Problem(status, "request-failed", status.getReasonPhrase(), remedy);
            }
        };
    }
}
