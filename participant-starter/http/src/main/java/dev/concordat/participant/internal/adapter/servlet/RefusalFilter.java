package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.incoming.RefusalLog;
import dev.concordat.participant.internal.transaction.incoming.RefusalResponse;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Converts an unhandled {@code BranchRefusedException} into a response, instead of the container's plain 500. A call of
 * a global transaction gets the reason. Any other request gets the application's error page with 503 if a later retry
 * may succeed.
 */
public final class RefusalFilter extends OncePerRequestFilter {

    private final RefusalLog log = new RefusalLog();

    @Override
    protected boolean shouldNotFilterAsyncDispatch() {
        return false;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        try {
            chain.doFilter(request, response);
        } catch (ServletException | IOException | RuntimeException thrown) {
            Optional<RefusalResponse> refused = RefusalResponse.from(thrown);
            refused.ifPresent(refusal -> BranchesResponse.reopen(response));
            if (refused.isEmpty() || response.isCommitted() || !respond(request, response, refused.get())) {
                throw thrown;
            }
            log.warn(refused.get());
        }
    }

    private static boolean respond(
            HttpServletRequest request, HttpServletResponse response, RefusalResponse refusalResponse)
            throws IOException {
        if (BranchContextFilter.isInTransaction(request)) {
            response.resetBuffer();
            Problems.send(response, refusalResponse.problem());
            return true;
        }
        if (refusalResponse.refusal().isOverload()) {
            response.setHeader("Retry-After", Problems.RETRY_AFTER);
            response.sendError(refusalResponse.status());
            return true;
        }
        return false;
    }
}
