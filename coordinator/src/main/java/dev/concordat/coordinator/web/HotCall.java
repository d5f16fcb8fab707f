package dev.concordat.coordinator.web;

import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.request.BufferedRequest;
import dev.concordat.coordinator.web.request.NoContent;
import dev.concordat.coordinator.web.request.StrictJson;
import jakarta.servlet.http.HttpServletRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpMethod;
import org.springframework.http.MediaType;
import org.springframework.util.StringUtils;

/**
 * A request so frequent that {@link HotCallFilter} serves its usual form directly. A controller serves every other
 * form, with the same responses.
 *
 * @param path the path as in the API description, with at most one variable in braces
 * @param query the usual query, or null if there usually is none
 * @param roles the caller needs one of them; operators are always allowed
 * @param body the type that {@link StrictJson} parses the body into; {@link NoContent} for a request without one
 * @param handler the controller's method; receives the path variable, or an empty string if the path has none
 */
public record HotCall<B>(
        HttpMethod method, String path, @Nullable Pattern query, List<Role> roles, Class<B> body, Handler<B> handler) {

    /** Starts with a letter or digit, so it is no dot segment, and has no separator of segments or parameters. */
    private static final Pattern PLAIN_ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9:._%-]*");

    /** Creates a POST request with a body and without a query. */
    public HotCall(String path, Role role, Class<B> body, Handler<B> handler) {
        this(HttpMethod.POST, path, null, List.of(role), body, handler);
    }

    /** Handles the request. */
    @FunctionalInterface
    public interface Handler<B> {

        /** Returns the response body, or {@link NoContent} for 204. Throws on failure as a controller does. */
        Object handle(String id, B body, HttpServletRequest request);
    }

    /** Whether the method, the query and the kind of body are the usual ones. */
    boolean matches(BufferedRequest request) {
        String queryString = request.getQueryString();
        return method.matches(request.getMethod())
                && (query == null
                        ? queryString == null
                        : queryString != null && query.matcher(queryString).matches())
                && (body == NoContent.class
                        ? request.body().length == 0
                        : request.body().length > 0
                                && MediaType.APPLICATION_JSON_VALUE.equals(request.getContentType()));
    }

    /**
     * Returns the identifier in the request path: empty if the pattern has none, and null if the path does not match or
     * the identifier has unusual characters.
     */
    @Nullable
    String extractId(String requestPath) {
        int open = path.indexOf('{');
        if (open < 0) {
            return path.equals(requestPath) ? "" : null;
        }
        int suffixLength = path.length() - path.indexOf('}') - 1;
        int end = requestPath.length() - suffixLength;
        boolean matches = end > open
                && requestPath.regionMatches(0, path, 0, open)
                && requestPath.regionMatches(end, path, path.length() - suffixLength, suffixLength);
        if (!matches || !PLAIN_ID.matcher(requestPath).region(open, end).matches()) {
            return null;
        }
        // Tomcat has already rejected malformed escapes.
        return StringUtils.uriDecode(requestPath.substring(open, end), StandardCharsets.UTF_8);
    }
}
