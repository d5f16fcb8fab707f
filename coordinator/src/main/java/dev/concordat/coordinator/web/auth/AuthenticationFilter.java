package dev.concordat.coordinator.web.auth;

import dev.concordat.coordinator.security.AccessRules;
import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.CertificateRules;
import dev.concordat.coordinator.security.Credentials;
import dev.concordat.coordinator.security.RateLimit;
import dev.concordat.coordinator.security.TokenUnverifiableException;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.coordinator.web.problem.ProblemWriter;
import dev.concordat.coordinator.web.request.FilterOrder;
import dev.concordat.protocol.CutResult;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.WaitsRequest;
import dev.concordat.protocol.internal.HeartbeatReport;
import dev.concordat.protocol.internal.ListenerReport;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Authenticates callers by token or client certificate, if these are configured. All paths but the open ones listed
 * here require credentials.
 */
@Component
@Order(FilterOrder.AUTHENTICATION)
final class AuthenticationFilter extends OncePerRequestFilter {

    /** The request attribute that holds the certificate chain, with the caller's own certificate first. */
    private static final String CERTIFICATES = "jakarta.servlet.request.X509Certificate";

    /** Paths that need no credentials, such as health, metrics, the API description and the problem pages. */
    private static final List<String> PUBLIC_PATHS = List.of(
            "/actuator/",
            "/v3/api-docs",
            "/swagger-ui",
            "/console",
            "/favicon.ico",
            "/concordat/problems/",
            "/concordat/docs");

    private static final Pattern TICKET_CHECK = Pattern.compile("/v1/transactions/[^/]+/ticket");

    private final AccessRules rules;
    private final RateLimit limit;
    private final ProblemWriter writer;

    AuthenticationFilter(AccessRules rules, RateLimit limit, ProblemWriter writer) {
        this.rules = rules;
        this.limit = limit;
        this.writer = writer;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        boolean isPublic = isPublicPath(request);
        try {
            Caller caller = rules.authenticate(credentials(request));
            if (caller != null) {
                Callers.set(request, caller);
            }
            if (!isPublic) {
                admit(caller, request);
            }
        } catch (ProblemException refused) {
            writer.write(refused, request, response);
            return;
        } catch (TokenUnverifiableException unverifiable) {
            if (!isPublic) {
                writer.write(
                        Problem.UNAVAILABLE.because("The token could not be verified: " + unverifiable.getMessage()
                                + ". Nothing was done: retry the request."),
                        request,
                        response);
                return;
            }
        }
        chain.doFilter(request, response);
    }

    private void admit(@Nullable Caller caller, HttpServletRequest request) {
        if (caller == null) {
            throw Callers.unauthenticated();
        }
        // Polls and reports finish work that was already admitted: throttling them would keep locks held,
        // or abort healthy transactions.
        // Any client of a service can cause ticket checks, so they must not use up the service's limit.
        if (!request.getServletPath().equals(PollRequest.PATH)
                && !request.getServletPath().equals(CutResult.PATH)
                && !request.getServletPath().equals(WaitsRequest.PATH)
                && !request.getServletPath().equals(HeartbeatReport.PATH)
                && !request.getServletPath().equals(ListenerReport.PATH)
                && !TICKET_CHECK.matcher(request.getServletPath()).matches()) {
            Callers.checkRateLimit(caller, limit);
        }
    }

    private static Credentials credentials(HttpServletRequest request) {
        return Credentials.of(
                request.getHeader(HttpHeaders.AUTHORIZATION), certificate(request), request.getRemoteAddr());
    }

    /**
     * Returns the name in the certificate that the server verified. A header that claims a certificate is not trusted.
     */
    private static @Nullable String certificate(HttpServletRequest request) {
        return request.isSecure() && request.getAttribute(CERTIFICATES) instanceof X509Certificate[] chain
                ? CertificateRules.nameOf(chain[0].getSubjectX500Principal())
                : null;
    }

    /** The raw and the normalized path must both match, so that no spelling of a path bypasses this filter. */
    private static boolean isPublicPath(HttpServletRequest request) {
        return request.getRequestURI().equals("/")
                || PUBLIC_PATHS.stream()
                        .anyMatch(prefix -> request.getRequestURI().startsWith(prefix)
                                && request.getServletPath().startsWith(prefix));
    }
}
