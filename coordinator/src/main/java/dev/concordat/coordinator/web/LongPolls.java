package dev.concordat.coordinator.web;

import dev.concordat.coordinator.runtime.PollMode;
import dev.concordat.coordinator.web.overload.DeferredResponse;
import dev.concordat.coordinator.web.overload.DeferredResponse.Content;
import dev.concordat.coordinator.web.problem.ProblemAdvice;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.coordinator.web.problem.ProblemWriter;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Sends the result of a long poll, or its failure as a problem, in a {@link DeferredResponse}. */
@Component
public final class LongPolls {

    private static final Map<String, String> JSON = Map.of(HttpHeaders.CONTENT_TYPE, MediaType.APPLICATION_JSON_VALUE);

    private final JsonMapper mapper;
    private final ProblemWriter problems;
    private final PollMode mode;

    LongPolls(JsonMapper mapper, ProblemWriter problems, PollMode mode) {
        this.mapper = mapper;
        this.problems = problems;
        this.mode = mode;
    }

    /**
     * Runs the poll after the current request has released its buffers. The controller's own result is discarded.
     *
     * @param poll receives a check of whether the client has disconnected, and returns the response body
     * @return false if the node or the connection does not allow this, so that the caller has to run the poll
     */
    public boolean tryDefer(HttpServletRequest request, Function<BooleanSupplier, Object> poll) {
        Optional<PollMetrics.Sample> sample = PollMetrics.sampleOf(request);
        boolean deferred = mode == PollMode.DEFERRED
                && DeferredResponse.tryDefer(isClosed -> {
                    Content content = run(poll, isClosed);
                    sample.ifPresent(started -> started.stop(content.status()));
                    return content;
                });
        if (deferred) {
            sample.ifPresent(PollMetrics.Sample::defer);
        }
        return deferred;
    }

    private Content run(Function<BooleanSupplier, Object> poll, BooleanSupplier isClosed) {
        try {
            return new Content(HttpStatus.OK.value(), JSON, mapper.writeValueAsString(poll.apply(isClosed)));
        } catch (RuntimeException failure) {
            ProblemException problem = ProblemAdvice.problemOf(failure);
            return new Content(problem.problem().status(), ProblemWriter.headers(problem), problems.body(problem));
        }
    }
}
