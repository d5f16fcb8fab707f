package dev.concordat.coordinator.web.overload;

import dev.concordat.coordinator.runtime.AdmissionLimiter;
import dev.concordat.coordinator.web.problem.ProblemAdvice;
import dev.concordat.coordinator.web.problem.ProblemWriter;
import dev.concordat.coordinator.web.request.FilterOrder;
import dev.concordat.coordinator.web.request.ReadRequest;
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

    /**
     * The body size that counts as one call. It holds three or four batched commits, which share the request overhead
     * and so cost about as much as a single commit.
     */
    private static final int BYTES_OF_A_CALL = 1_024;

    private final AdmissionLimiter workload;
    private final ProblemWriter writer;

    AdmissionFilter(AdmissionLimiter workload, ProblemWriter writer) {
        this.workload = workload;
        this.writer = writer;
    }

    @Override
    protected boolean shouldNotFilter(HttpServletRequest request) {
        String path = request.getServletPath();
        boolean begins = path.equals(TRANSACTIONS)
                || path.equals(COMMITS)
                || (path.startsWith(TRANSACTIONS) && (path.endsWith("/commit") || path.endsWith("/branches")));
        return !begins || !request.getMethod().equals("POST");
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        int calls = callsIn(request);
        if (!workload.enter(calls)) {
            writer.write(ProblemAdvice.problemOf(AdmissionLimiter.full()), request, response);
            return;
        }
        try {
            chain.doFilter(request, response);
        } finally {
            workload.leave(calls);
        }
    }

    /**
     * Returns how many permits the request needs. They are acquired together, because batches that held some permits
     * while waiting for more would block each other.
     */
    private static int callsIn(HttpServletRequest request) {
        return request instanceof ReadRequest read && request.getServletPath().equals(COMMITS)
                ? Math.min(1 + read.body().length / BYTES_OF_A_CALL, AdmissionLimiter.MOST_OF_ONE)
                : 1;
    }
}
