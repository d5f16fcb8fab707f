package dev.concordat.coordinator.web.request;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemWriter;
import dev.concordat.protocol.CutResult;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.WaitsRequest;
import dev.concordat.protocol.internal.HeartbeatReport;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Reads the request body, fixed-length or chunked, and rejects one over the size limit before it is parsed. It runs
 * before admission control, because a client that stalls mid-body for minutes would otherwise hold a permit that others
 * need.
 */
@Component
@Order(FilterOrder.BODY_LIMIT)
final class BodyLimitFilter extends OncePerRequestFilter {

    /** Leaves room for whitespace around the word. */
    private static final int MAX_NULL_BYTES = 16;

    private final ProblemWriter writer;

    BodyLimitFilter(ProblemWriter writer) {
        this.writer = writer;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        int limit = limit(request.getServletPath());
        long contentLength = request.getContentLengthLong();
        if (contentLength > limit) {
            refuse(limit, request, response);
            return;
        }
        byte[] body = request.getInputStream().readNBytes(contentLength < 0 ? limit + 1 : (int) contentLength);
        if (body.length > limit) {
            refuse(limit, request, response);
            return;
        }
        boolean empty = body.length == 0 || isJsonNull(request, body);
        chain.doFilter(
                empty
                        ? new BufferedRequest(EmptyBodyRequest.of(request), new byte[0])
                        : new BufferedRequest(request, body),
                response);
    }

    /** Clients that serialize an absent body, as in {@code axios.post(url, null)}, send {@code null}. */
    private static boolean isJsonNull(HttpServletRequest request, byte[] body) {
        return body.length <= MAX_NULL_BYTES
                && request.getServletPath().startsWith("/v1/")
                && new String(body, StandardCharsets.UTF_8).strip().equals("null");
    }

    /** An abort gets the larger limit too, because its reason can be a whole stack trace. */
    private static int limit(String path) {
        return path.equals("/v1/outcomes")
                        || path.equals(PollRequest.PATH)
                        || path.equals(CutResult.PATH)
                        || path.equals(WaitsRequest.PATH)
                        || path.equals(HeartbeatReport.PATH)
                        || path.endsWith("/abort")
                ? Limits.MAX_OUTCOMES_BODY_BYTES
                : Limits.MAX_BODY_BYTES;
    }

    private void refuse(int limit, HttpServletRequest request, HttpServletResponse response) throws IOException {
        writer.write(
                Problem.TOO_LARGE.because("The body is larger than " + limit / 1024
                        + " KiB, so nothing was done: send less in one call."),
                request,
                response);
    }
}
