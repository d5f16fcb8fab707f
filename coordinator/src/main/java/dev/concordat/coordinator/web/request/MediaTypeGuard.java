package dev.concordat.coordinator.web.request;

import dev.concordat.coordinator.web.problem.Problem;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Collections;
import java.util.List;
import org.springframework.http.HttpHeaders;
import org.springframework.http.InvalidMediaTypeException;
import org.springframework.http.MediaType;
import org.springframework.web.servlet.HandlerInterceptor;

/**
 * Rejects unusable media types before the controller runs. Spring treats a wildcard {@code Content-Type} as an internal
 * error, and detects an unsatisfiable {@code Accept} header only after the request has taken effect.
 */
public final class MediaTypeGuard implements HandlerInterceptor {

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        String contentType = request.getContentType();
        if (contentType != null && !contentType.isBlank() && !isConcrete(contentType)) {
            throw Problem.UNSUPPORTED_MEDIA_TYPE.because("Send the body as Content-Type: application/json.");
        }
        if (!request.getMethod().equals("GET")
                && !acceptsJson(Collections.list(request.getHeaders(HttpHeaders.ACCEPT)))) {
            throw Problem.NOT_ACCEPTABLE.because(
                    "Nothing was done: responses are application/json, so omit the Accept header or allow"
                            + " that type.");
        }
        return true;
    }

    private static boolean isConcrete(String contentType) {
        try {
            return MediaType.parseMediaType(contentType).isConcrete();
        } catch (InvalidMediaTypeException malformed) {
            return false;
        }
    }

    private static boolean acceptsJson(List<String> accepted) {
        try {
            List<MediaType> types = MediaType.parseMediaTypes(accepted);
            return types.isEmpty() || types.stream().anyMatch(type -> type.includes(MediaType.APPLICATION_JSON));
        } catch (InvalidMediaTypeException malformed) {
            return false;
        }
    }
}
