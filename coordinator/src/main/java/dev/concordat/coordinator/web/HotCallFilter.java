package dev.concordat.coordinator.web;

import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.ProblemAdvice;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.coordinator.web.problem.ProblemWriter;
import dev.concordat.coordinator.web.request.BufferedRequest;
import dev.concordat.coordinator.web.request.FilterOrder;
import dev.concordat.coordinator.web.request.NoContent;
import dev.concordat.coordinator.web.request.StrictJson;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.filter.ServerHttpObservationFilter;
import tools.jackson.databind.json.JsonMapper;

/**
 * Serves a {@link HotCall} without Spring MVC, which uses four times as much CPU time as the actual work. Only the form
 * that nearly all such requests have is served here. Unusual requests and unparsable bodies continue to the controller,
 * so that they are rejected in one place.
 */
@Component
@Order(FilterOrder.HOT_CALL)
final class HotCallFilter extends OncePerRequestFilter {

    /** The complete lists of {@code Accept} headers that programs usually send. */
    private static final Set<List<String>> COMMON_ACCEPT = Set.of(
            List.of(),
            List.of("*/*"),
            List.of("application/json"),
            List.of("application/json, application/problem+json"));

    private final List<HotCall<?>> calls;
    private final StrictJson json;
    private final JsonMapper mapper;
    private final ProblemWriter problems;

    HotCallFilter(List<HotCall<?>> calls, StrictJson json, JsonMapper mapper, ProblemWriter problems) {
        this.calls = calls;
        this.json = json;
        this.mapper = mapper;
        this.problems = problems;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        if (request instanceof BufferedRequest buffered && hasCommonAccept(buffered)) {
            for (HotCall<?> call : calls) {
                @Nullable String id = call.matches(buffered) ? call.extractId(request.getRequestURI()) : null;
                if (id != null
                        && Callers.of(request).hasAnyRole(call.roles().toArray(Role[]::new))
                        && tryServe(call, id, buffered, response)) {
                    return;
                }
            }
        }
        chain.doFilter(request, response);
    }

    private static boolean hasCommonAccept(BufferedRequest request) {
        return COMMON_ACCEPT.contains(Collections.list(request.getHeaders(HttpHeaders.ACCEPT)));
    }

    /**
     * Serves the request.
     *
     * @return false if nothing was done because the body cannot be parsed
     */
    private <B> boolean tryServe(HotCall<B> call, String id, BufferedRequest request, HttpServletResponse response)
            throws IOException {
        B body;
        try {
            body = call.body() == NoContent.class
                    ? call.body().cast(new NoContent())
                    : json.read(call.body(), request.body());
        } catch (ProblemException refused) {
            return false;
        }
        ServerHttpObservationFilter.findObservationContext(request)
                .ifPresent(context -> context.setPathPattern(call.path()));
        byte[] responseBody;
        try {
            Object result = call.handler().handle(id, body, request);
            if (result instanceof NoContent) {
                response.setStatus(HttpServletResponse.SC_NO_CONTENT);
                return true;
            }
            responseBody = mapper.writeValueAsBytes(result);
        } catch (RuntimeException failure) {
            problems.write(ProblemAdvice.problemOf(failure), request, response);
            return true;
        }
        response.setContentType(MediaType.APPLICATION_JSON_VALUE);
        response.getOutputStream().write(responseBody);
        return true;
    }
}
