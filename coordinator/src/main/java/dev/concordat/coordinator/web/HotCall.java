package dev.concordat.coordinator.web;

import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.request.StrictJson;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;

/**
 * A request so frequent that {@link HotCallFilter} serves its usual form directly. A controller serves every other
 * form, with the same responses.
 *
 * @param path the path as in the API description, with at most one variable in braces, which is an identifier
 * @param role the required role; operators are always allowed
 * @param body the type that {@link StrictJson} parses the body into
 * @param answer the controller's method; receives the identifier, or an empty string if the path has none
 */
public record HotCall<B>(String path, Role role, Class<B> body, Answer<B> answer) {

    /** Handles the request. */
    @FunctionalInterface
    public interface Answer<B> {

        /** Returns the response body, or throws on failure as a controller does. */
        Object to(String id, B body, HttpServletRequest request);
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
        return fits && isPlain(requested, open, end) ? requested.substring(open, end) : null;
    }

    private static boolean isPlain(String text, int begin, int end) {
        for (int i = begin; i < end; i++) {
            char c = text.charAt(i);
            if ((c < '0' || c > '9') && (c < 'A' || c > 'Z')) {
                return false;
            }
        }
        return true;
    }
}
