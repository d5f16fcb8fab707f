package dev.concordat.coordinator.web.overload;

import dev.concordat.coordinator.runtime.AdmissionLimiter;
import dev.concordat.coordinator.web.problem.ProblemAdvice;
import dev.concordat.coordinator.web.problem.ProblemWriter;
import dev.concordat.coordinator.web.request.BufferedRequest;
import dev.concordat.coordinator.web.request.FilterOrder;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Rejects requests that start new work while the node is overloaded, when they have cost no more than being read.
 * Requests that finish earlier work and operators' requests are always admitted.
 */
@Component
@Order(FilterOrder.ADMISSION)
final class AdmissionFilter extends OncePerRequestFilter {

    private static final String TRANSACTIONS = "/v1/transactions";
    private static final String COMMITS = "/v1/commits";
    private static final String SAGAS = "/v1/sagas";

    /**
     * The body size that counts as one call. It holds three or four batched commits, which share the request overhead
     * and so cost about as much as a single commit.
     */
    private static final int BYTES_PER_PERMIT = 1_024;

    private final AdmissionLimiter limiter;
    private final ProblemWriter writer;

    AdmissionFilter(AdmissionLimiter limiter, ProblemWriter writer) {
        this.limiter = limiter;
        this.writer = writer;
    }

    @Override
    protected boolean shouldNotFilter(HttpServletRequest request) {
        String path = request.getServletPath();
        if (path.startsWith(SAGAS)) {
            return request.getMethod().equals("GET") || path.endsWith("/suspend");
        }
        boolean startsWork = path.equals(TRANSACTIONS)
                || path.equals(COMMITS)
                || (path.startsWith(TRANSACTIONS) && (path.endsWith("/commit") || path.endsWith("/branches")));
        return !startsWork || !request.getMethod().equals("POST");
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        int permits = permitsFor(request);
        if (!limiter.tryAcquire(permits)) {
            writer.write(ProblemAdvice.problemOf(AdmissionLimiter.overloaded()), request, response);
            return;
        }
        try {
            chain.doFilter(request, response);
        } finally {
            limiter.release(permits);
        }
    }

    /**
     * Returns how many permits the request needs. They are acquired together, because batches that held some permits
     * while waiting for more would block each other.
     */
    private static int permitsFor(HttpServletRequest request) {
        return request instanceof BufferedRequest buffered
                        && request.getServletPath().equals(COMMITS)
                ? Math.min(1 + buffered.body().length / BYTES_PER_PERMIT, AdmissionLimiter.MAX_PERMITS_PER_REQUEST)
                : 1;
    }
}
