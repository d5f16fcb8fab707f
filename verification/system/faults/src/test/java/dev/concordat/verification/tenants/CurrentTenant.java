package dev.concordat.verification.tenants;

import jakarta.servlet.Filter;
import java.util.List;
import java.util.Objects;

/** The tenant of the thread's request. */
final class CurrentTenant {

    static final List<String> ALL = List.of("red", "blue", "green");

    private static final ThreadLocal<String> CURRENT = ThreadLocal.withInitial(() -> "red");

    private CurrentTenant() {}

    static String get() {
        return CURRENT.get();
    }

    static Filter filter() {
        return (request, response, chain) -> {
            CURRENT.set(Objects.requireNonNullElse(request.getParameter("tenant"), "red"));
            try {
                chain.doFilter(request, response);
            } finally {
                CURRENT.remove();
            }
        };
    }
}
