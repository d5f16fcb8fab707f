package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import jakarta.servlet.http.HttpServletRequest;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.util.LinkedCaseInsensitiveMap;

/**
 * The headers, attributes, address and user of a request, for code that runs after the container has recycled it. Other getters
 * return nothing instead of failing, because that code may be shared with threads that have no request. Thread-safe.
 */
final class RequestCopy implements InvocationHandler {

    private final Map<String, List<String>> headers = new LinkedCaseInsensitiveMap<>();
    private final Map<String, Object> attributes = new ConcurrentHashMap<>();
    private final Map<String, @Nullable Object> getters = new HashMap<>();

    private RequestCopy(HttpServletRequest request) {
        for (String name : Collections.list(request.getHeaderNames())) {
            // The transaction has ended by then, so its headers must not be forwarded.
            if (!OutgoingCall.isRequestHeader(name)) {
                headers.put(name, Collections.list(request.getHeaders(name)));
            }
        }
        for (String name : Collections.list(request.getAttributeNames())) {
            setAttribute(name, request.getAttribute(name));
        }
        getters.put("getMethod", request.getMethod());
        getters.put("getScheme", request.getScheme());
        getters.put("isSecure", request.isSecure());
        getters.put("getServerName", request.getServerName());
        getters.put("getServerPort", request.getServerPort());
        getters.put("getContextPath", request.getContextPath());
        getters.put("getServletPath", request.getServletPath());
        getters.put("getRequestURI", request.getRequestURI());
        getters.put("getRequestURL", request.getRequestURL().toString());
        getters.put("getQueryString", request.getQueryString());
        getters.put("getContentType", request.getContentType());
        getters.put("getCookies", request.getCookies());
        getters.put("getLocale", request.getLocale());
        getters.put("getRemoteAddr", request.getRemoteAddr());
        getters.put("getRemoteUser", request.getRemoteUser());
        getters.put("getUserPrincipal", request.getUserPrincipal());
    }

    static HttpServletRequest of(HttpServletRequest request) {
        return (HttpServletRequest) Proxy.newProxyInstance(
                HttpServletRequest.class.getClassLoader(),
                new Class<?>[] {HttpServletRequest.class},
                new RequestCopy(request));
    }

    @Override
    @SuppressWarnings({"ReferenceEquality", "JdkObsolete"}) // The servlet API has a StringBuffer.
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "getHeader" -> header(arguments[0]).stream().findFirst().orElse(null);
            case "getHeaders" -> Collections.enumeration(header(arguments[0]));
            case "getHeaderNames" -> Collections.enumeration(headers.keySet());
            case "getIntHeader" ->
                header(arguments[0]).stream().findFirst().map(Integer::valueOf).orElse(-1);
            case "getDateHeader" -> dateHeader((String) arguments[0]);
            case "getAttribute" -> attributes.get((String) arguments[0]);
            case "getAttributeNames" -> Collections.enumeration(attributes.keySet());
            case "setAttribute" -> setAttribute((String) arguments[0], arguments[1]);
            case "removeAttribute" -> setAttribute((String) arguments[0], null);
            case "getRequestURL" -> new StringBuffer(String.valueOf(getters.get("getRequestURL")));
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> hashCode();
            case "toString" -> "a copy of an ended request";
            default ->
                getters.containsKey(method.getName()) ? getters.get(method.getName()) : nothing(method.getReturnType());
        };
    }

    private List<String> header(Object name) {
        return headers.getOrDefault(name, List.of());
    }

    private long dateHeader(String name) {
        HttpHeaders parser = new HttpHeaders();
        header(name).forEach(value -> parser.add(name, value));
        return parser.getFirstDate(name);
    }

    /** Changes only this copy. Libraries cache their results in attributes. */
    private @Nullable Object setAttribute(String name, @Nullable Object value) {
        return value == null ? attributes.remove(name) : attributes.put(name, value);
    }

    private static @Nullable Object nothing(Class<?> type) {
        if (type == Enumeration.class) {
            return Collections.emptyEnumeration();
        }
        if (type == Map.class) {
            return Map.of();
        }
        return type.isPrimitive() && type != void.class ? Array.get(Array.newInstance(type, 1), 0) : null;
    }
}
