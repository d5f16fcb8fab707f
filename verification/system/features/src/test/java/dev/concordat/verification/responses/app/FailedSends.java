package dev.concordat.verification.responses.app;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Records an {@code IOException} that leaves the starter's filter. The container then breaks the connection, which a fast client
 * does not notice if it already has the last byte.
 */
@Component
@Order(Ordered.HIGHEST_PRECEDENCE)
class FailedSends extends OncePerRequestFilter {

    private final AtomicReference<String> last = new AtomicReference<>("");

    /** Returns the exception since the last call, or an empty string. */
    String take() {
        return String.valueOf(last.getAndSet(""));
    }

    @Override
    protected boolean shouldNotFilterAsyncDispatch() {
        return false;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        try {
            chain.doFilter(request, response);
        } catch (IOException e) {
            if (request.getHeader("Concordat-Transaction") != null) {
                last.set(e.toString());
            }
            throw e;
        }
    }
}
