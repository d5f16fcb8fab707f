package dev.concordat.coordinator.web.problem;

import dev.concordat.protocol.TransactionId;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Writes problem responses for filters, controllers, Spring and Tomcat. Thread-safe. */
@Component
public final class ProblemWriter {

    private static final Pattern TRANSACTION_IN_PATH =
            Pattern.compile("/v1/transactions/([0-9A-Za-z]{" + TransactionId.LENGTH + "})(/.*)?");

    private static final RetryAfterPolicy RETRY_AFTER_POLICY = new RetryAfterPolicy();

    private final JsonMapper mapper;
    private final HistoryLink link;

    public ProblemWriter(JsonMapper mapper, HistoryLink link) {
        this.mapper = mapper;
        this.link = link;
    }

    public void write(ProblemException problem, HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        if (response.isCommitted()) {
            return;
        }
        ProblemView view = problem.forClientOf(request).view(transactionIn(request), link);
        if (view.history() != null) {
            response.setHeader(HttpHeaders.LINK, "<" + view.history() + ">; rel=\"archives\"");
        }
        send(problem, mapper.writeValueAsBytes(view), response);
    }

    static void send(ProblemException problem, byte[] body, HttpServletResponse response) throws IOException {
        response.resetBuffer();
        response.setStatus(problem.problem().status());
        headers(problem).forEach(response::setHeader);
        // Do not flush or set the length. The container sets it, and until then the connection can be marked to stay
        // open.
        response.getOutputStream().write(body);
    }

    /** Returns the response headers of a problem. */
    public static Map<String, String> headers(ProblemException problem) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(HttpHeaders.CONTENT_TYPE, MediaType.APPLICATION_PROBLEM_JSON_VALUE);
        if (problem.problem().hasRetryAfter()) {
            headers.put(HttpHeaders.RETRY_AFTER, Integer.toString(retryAfterSeconds(problem.problem())));
        }
        if (problem.problem() == Problem.UNAUTHENTICATED) {
            headers.put(HttpHeaders.WWW_AUTHENTICATE, "Bearer realm=\"concordat\"");
        }
        return headers;
    }

    /** Returns the JSON of a problem that concerns no transaction. */
    public String body(ProblemException problem) {
        return mapper.writeValueAsString(problem.view(null, link));
    }

    /** Returns the {@code Retry-After} seconds. Except for overload this is 1, because an election takes less. */
    private static int retryAfterSeconds(Problem problem) {
        return problem == Problem.OVERLOADED ? RETRY_AFTER_POLICY.nextDelaySeconds(System.nanoTime()) : 1;
    }

    private static @Nullable TransactionId transactionIn(HttpServletRequest request) {
        Matcher path = TRANSACTION_IN_PATH.matcher(request.getRequestURI());
        if (!path.matches()) {
            return null;
        }
        try {
            return TransactionId.parse(path.group(1));
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }
}
