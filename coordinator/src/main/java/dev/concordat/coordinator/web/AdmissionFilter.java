package dev.concordat.coordinator.web;

import dev.concordat.coordinator.runtime.AdmissionLimiter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Refuses what begins something while the node has too much to do, before it costs more than being read. Whatever finishes
 * earlier work, and operators, always get in.
 */
@Component
@Order(AuthenticationFilter.ORDER + 2)
final class AdmissionFilter extends OncePerRequestFilter {

    private static final String TRANSACTIONS = "/v1/transactions";
    private static final String COMMITS = "/v1/commits";

    /** Three or four commits, which share what a request costs, are this long and about as much work as one alone. */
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

    /** All its places at once: groups that held some and waited for more would block each other. */
    private static int callsIn(HttpServletRequest request) {
        return request instanceof ReadRequest read && request.getServletPath().equals(COMMITS)
                ? Math.min(1 + read.body().length / BYTES_OF_A_CALL, AdmissionLimiter.MOST_OF_ONE)
                : 1;
    }
}
