package dev.concordat.coordinator.web.auth;

import dev.concordat.coordinator.security.SiteRules;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.coordinator.web.problem.ProblemWriter;
import dev.concordat.coordinator.web.request.FilterOrder;
import dev.concordat.coordinator.web.request.Texts;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/** Rejects cross-site browser requests before any other processing. */
@Component
@Order(FilterOrder.SITE)
final class SiteFilter extends OncePerRequestFilter {

    private static final Set<String> READ_METHODS = Set.of("GET", "HEAD");
    private static final List<String> API_PATHS = List.of("/v1", "/console/live", "/lra-coordinator");

    private final SiteRules rules;
    private final ProblemWriter writer;

    SiteFilter(SiteRules rules, ProblemWriter writer) {
        this.rules = rules;
        this.writer = writer;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        Optional<SiteRules.Refusal> refusal = rules.refusal(
                request.getHeader(HttpHeaders.HOST),
                request.getHeader(HttpHeaders.ORIGIN),
                request.getHeader("Sec-Fetch-Site"),
                !isPage(request));
        if (refusal.isPresent()) {
            writer.write(problem(refusal.get(), request), request, response);
            return;
        }
        chain.doFilter(request, response);
    }

    /**
     * Whether the request is for a page, which other sites may link to. The API is not a page, nor is the console's
     * feed, which serves a limited number of viewers.
     */
    private static boolean isPage(HttpServletRequest request) {
        return READ_METHODS.contains(request.getMethod())
                && API_PATHS.stream()
                        .noneMatch(prefix -> request.getServletPath().startsWith(prefix)
                                || request.getRequestURI().startsWith(prefix));
    }

    private static ProblemException problem(SiteRules.Refusal refusal, HttpServletRequest request) {
        return switch (refusal) {
            case FOREIGN_HOST ->
                Problem.FOREIGN_HOST.because(
                        "This node requires no token, so it accepts requests only for localhost and the host of"
                                + " concordat.url, not for "
                                + Texts.quote(request.getHeader(HttpHeaders.HOST))
                                + ": use one of these hosts, or set concordat.security.token-file. Nothing was done.");
            case FOREIGN_ORIGIN ->
                Problem.FOREIGN_ORIGIN.because(
                        "Cross-site request rejected (header Origin or Sec-Fetch-Site): only programs and this"
                                + " node's own pages may call the API. Nothing was done.");
        };
    }
}
