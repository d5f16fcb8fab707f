package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.internal.support.Supertypes;
import java.security.Principal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Finds the user in the thread's servlet request, unless a security library has authenticated one. Loaded only with Spring Web.
 * The request's type is matched by name, because the servlet API is optional. Thread-safe.
 */
public final class RequestUsers implements Users {

    private final Users security;

    public RequestUsers(Users security) {
        this.security = security;
    }

    @Override
    public Optional<User> current() {
        Optional<User> known = security.current();
        return known.filter(user -> !(user instanceof Guest))
                .or(RequestUsers::ofRequest)
                .or(() -> known);
    }

    private static Optional<User> ofRequest() {
        RequestAttributes attributes = RequestContextHolder.getRequestAttributes();
        Object request = attributes == null ? null : attributes.resolveReference(RequestAttributes.REFERENCE_REQUEST);
        if (attributes == null || request == null) {
            return Optional.empty();
        }
        try {
            return Supertypes.of(request.getClass())
                    .filter(type -> type.getName().equals("jakarta.servlet.http.HttpServletRequest"))
                    .findAny()
                    .map(type -> userOf(type, request));
        } catch (RuntimeException failure) {
            if (hasEnded(attributes)) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    /** A task may outlive the request that started it, and each container has its own exception for a recycled request. */
    private static boolean hasEnded(RequestAttributes attributes) {
        try {
            attributes.getAttributeNames(RequestAttributes.SCOPE_REQUEST);
            return false;
        } catch (RuntimeException ended) {
            return true;
        }
    }

    private static User userOf(Class<?> type, Object request) {
        if (get(type, "getUserPrincipal", request) instanceof Principal principal) {
            return StringUtils.hasText(principal.getName()) ? new Named(principal.getName()) : new Unnamed(principal);
        }
        return get(type, "getRemoteUser", request) instanceof String name && !name.isBlank()
                ? new Named(name)
                : new Guest();
    }

    private static @Nullable Object get(Class<?> type, String getter, Object request) {
        return ReflectionUtils.invokeMethod(ClassUtils.getMethod(type, getter), request);
    }
}
