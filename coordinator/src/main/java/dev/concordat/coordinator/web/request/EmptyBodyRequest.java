package dev.concordat.coordinator.web.request;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;

/** Replaces the media type of an empty body with JSON, because clients such as axios and curl label it as a form. */
final class EmptyBodyRequest extends HttpServletRequestWrapper {

    private EmptyBodyRequest(HttpServletRequest request) {
        super(request);
    }

    /** Wraps a request with an empty body, if it is a program's request for a transaction or a saga. */
    static HttpServletRequest of(HttpServletRequest request) {
        String path = request.getServletPath();
        boolean applies = request.getContentType() != null
                && (path.startsWith("/v1/transactions") || path.startsWith("/v1/sagas"))
                && !mayBeForeignForm(request);
        return applies ? new EmptyBodyRequest(request) : request;
    }

    /** An old browser submits another site's form without {@code Origin}, so only its media type gets it rejected. */
    private static boolean mayBeForeignForm(HttpServletRequest request) {
        return request.getHeader(HttpHeaders.ORIGIN) == null
                && (request.getHeader(HttpHeaders.REFERER) != null
                        || request.getHeader("Upgrade-Insecure-Requests") != null);
    }

    @Override
    public String getContentType() {
        return MediaType.APPLICATION_JSON_VALUE;
    }

    @Override
    public @Nullable String getHeader(String name) {
        return HttpHeaders.CONTENT_TYPE.equalsIgnoreCase(name) ? getContentType() : super.getHeader(name);
    }

    @Override
    public Enumeration<String> getHeaders(String name) {
        return HttpHeaders.CONTENT_TYPE.equalsIgnoreCase(name)
                ? Collections.enumeration(List.of(getContentType()))
                : super.getHeaders(name);
    }
}
