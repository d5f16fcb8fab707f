package dev.concordat.coordinator.web;

import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.request.NoContent;
import dev.concordat.coordinator.web.request.ReadRequest;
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
 * @param answer the controller's method; receives the path variable, or an empty string if the path has none
 */
public record HotCall<B>(
        HttpMethod method, String path, @Nullable Pattern query, List<Role> roles, Class<B> body, Answer<B> answer) {

    /** Starts with a letter or digit, so it is no dot segment, and has no separator of segments or parameters. */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9][A-Za-z0-9:._%-]*");

    /** Creates a POST request with a body and without a query. */
    public HotCall(String path, Role role, Class<B> body, Answer<B> answer) {
        this(HttpMethod.POST, path, null, List.of(role), body, answer);
    }

    /** Handles the request. */
    @FunctionalInterface
    public interface Answer<B> {

        /** Returns the response body, or {@link NoContent} for 204. Throws on failure as a controller does. */
        Object to(String id, B body, HttpServletRequest request);
    }

    /** Whether the method, the query and the kind of body are the usual ones. */
    boolean hasFormOf(ReadRequest request) {
        String given = request.getQueryString();
        return method.matches(request.getMethod())
                && (query == null
                        ? given == null
                        : given != null && query.matcher(given).matches())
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
    String idIn(String requested) {
        int open = path.indexOf('{');
        if (open < 0) {
            return path.equals(requested) ? "" : null;
        }
        int after = path.length() - path.indexOf('}') - 1;
        int end = requested.length() - after;
        boolean fits = end > open
                && requested.regionMatches(0, path, 0, open)
                && requested.regionMatches(end, path, path.length() - after, after);
        if (!fits || !PLAIN.matcher(requested).region(open, end).matches()) {
            return null;
        }
        // Tomcat has already rejected malformed escapes.
        return StringUtils.uriDecode(requested.substring(open, end), StandardCharsets.UTF_8);
    }
}
