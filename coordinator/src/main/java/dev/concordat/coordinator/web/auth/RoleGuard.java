package dev.concordat.coordinator.web.auth;

import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.problem.Problem;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Rejects callers that lack the endpoint's role, before the request is parsed. An endpoint that declares no role is
 * restricted to operators.
 */
public final class RoleGuard implements HandlerInterceptor {

    private static final Role[] NO_ROLES = {};

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        Caller caller = Callers.of(request);
        if (handler instanceof HandlerMethod method) {
            AllowedTo allowed = method.getMethodAnnotation(AllowedTo.class);
            Role[] roles = allowed == null ? NO_ROLES : allowed.value();
            if (!caller.hasAnyRole(roles)) {
                throw Problem.FORBIDDEN.because("This request requires the role " + names(roles)
                        + ", which the token does not have: use one that has it. Nothing was done.");
            }
        }
        return true;
    }

    private static String names(Role[] roles) {
        return Arrays.stream(roles).map(role -> role.wireName() + " or ").collect(Collectors.joining())
                + Role.OPERATOR.wireName();
    }
}
