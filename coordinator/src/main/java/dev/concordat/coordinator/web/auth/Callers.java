package dev.concordat.coordinator.web.auth;

import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.RateLimit;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import jakarta.servlet.http.HttpServletRequest;

/** Provides the caller of a request, as identified by {@link AuthenticationFilter}. */
public final class Callers {

    private static final String ATTRIBUTE = Callers.class.getName();

    private Callers() {}

    static void set(HttpServletRequest request, Caller caller) {
        request.setAttribute(ATTRIBUTE, caller);
    }

    /**
     * Returns the caller of the request.
     *
     * @throws ProblemException if the request is unauthenticated, which is possible only on open paths
     */
    public static Caller of(HttpServletRequest request) {
        if (request.getAttribute(ATTRIBUTE) instanceof Caller caller) {
            return caller;
        }
        throw unauthenticated();
    }

    /**
     * Applies the rate limit.
     *
     * @throws ProblemException if the caller exceeds it
     */
    public static void checkRateLimit(Caller caller, RateLimit limit) {
        if (!limit.tryAcquire(caller, System.nanoTime())) {
            throw Problem.RATE_LIMITED.because("The request rate exceeds what concordat.security.rate-limit allows for "
                    + caller.name() + ". Nothing was done: retry in a second.");
        }
    }

    static ProblemException unauthenticated() {
        return Problem.UNAUTHENTICATED.because(
                "Send the header Authorization: Bearer with a token of this cluster, or present a client"
                        + " certificate if server.ssl.client-auth is enabled. Nothing was done.");
    }

    /**
     * Returns the operator that sent the request.
     *
     * @throws ProblemException if the caller is not an operator
     */
    public static Caller requireOperator(HttpServletRequest request) {
        if (request.getAttribute(ATTRIBUTE) instanceof Caller caller && caller.isOperator()) {
            return caller;
        }
        throw Problem.FORBIDDEN.because("Only operators may do this: send an operator's token. Nothing was changed.");
    }
}
