package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.outgoing.OutgoingCall;
import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.util.LinkedCaseInsensitiveMap;
import org.springframework.util.StringUtils;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.ServletRequestAttributes;

/**
 * A request for code that runs after the container has recycled it. What cannot be copied, such as the body, throws instead of
 * returning a wrong value. Thread-safe.
 */
final class RequestCopy implements InvocationHandler {

    private static final Logger LOG = LoggerFactory.getLogger(RequestCopy.class);

    private final Map<String, List<String>> headers = new LinkedCaseInsensitiveMap<>();
    private final Map<String, Object> attributes = new ConcurrentHashMap<>();
    private final Map<String, @Nullable Object> getters = new HashMap<>();

    private final List<Locale> locales;
    private final AtomicReference<@Nullable HttpSession> session;

    /** Null while they are unknown. */
    private volatile @Nullable Map<String, String[]> parameters;

    private RequestCopy(HttpServletRequest request) {
        locales = Collections.list(request.getLocales());
        // A session outlives its request.
        session = new AtomicReference<>(request.getSession(false));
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
        getters.put("getAuthType", request.getAuthType());
        getters.put("getProtocol", request.getProtocol());
        getters.put("getPathInfo", request.getPathInfo());
        getters.put("getCharacterEncoding", request.getCharacterEncoding());
        getters.put("getContentLength", request.getContentLength());
        getters.put("getContentLengthLong", request.getContentLengthLong());
        getters.put("getRemotePort", request.getRemotePort());
        getters.put("getLocalAddr", request.getLocalAddr());
        getters.put("getLocalPort", request.getLocalPort());
        // The names could cost a DNS lookup for each event.
        getters.put("getRemoteHost", request.getRemoteAddr());
        getters.put("getLocalName", request.getLocalAddr());
        getters.put("getRequestId", request.getRequestId());
        getters.put("getRequestedSessionId", request.getRequestedSessionId());
        getters.put("isRequestedSessionIdValid", request.isRequestedSessionIdValid());
        getters.put("getServletContext", request.getServletContext());
        getters.put("getHttpServletMapping", request.getHttpServletMapping());
        getters.put("getDispatcherType", request.getDispatcherType());
        getters.put("isAsyncStarted", false);
        getters.put("isAsyncSupported", false);
        if (request.getUserPrincipal() == null) {
            getters.put("isUserInRole", false);
        }
    }

    static HttpServletRequest of(ServletRequestAttributes original) {
        HttpServletRequest request = original.getRequest();
        RequestCopy copy = new RequestCopy(request);
        if (hasForm(request)) {
            // Parsing consumes the body, which the handler may still read.
            original.registerDestructionCallback(
                    UUID.randomUUID().toString(), () -> copy.copyParameters(request), RequestAttributes.SCOPE_REQUEST);
        } else {
            copy.copyParameters(request);
        }
        return (HttpServletRequest) Proxy.newProxyInstance(
                HttpServletRequest.class.getClassLoader(), new Class<?>[] {HttpServletRequest.class}, copy);
    }

    private static boolean hasForm(HttpServletRequest request) {
        String type = request.getContentType();
        return StringUtils.startsWithIgnoreCase(type, MediaType.APPLICATION_FORM_URLENCODED_VALUE)
                || StringUtils.startsWithIgnoreCase(type, MediaType.MULTIPART_FORM_DATA_VALUE);
    }

    private void copyParameters(HttpServletRequest request) {
        try {
            parameters = Collections.unmodifiableMap(new LinkedHashMap<>(request.getParameterMap()));
        } catch (RuntimeException e) {
            LOG.debug("Could not parse the parameters of a request for listeners", e);
        }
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
            case "getLocales" -> Collections.enumeration(locales);
            case "getParameterMap" -> parameters(method);
            case "getParameterNames" ->
                Collections.enumeration(parameters(method).keySet());
            case "getParameterValues" -> parameters(method).get((String) arguments[0]);
            case "getParameter" -> first(parameters(method).get((String) arguments[0]));
            case "getSession" -> session(method.getParameterCount() == 0 || (boolean) arguments[0]);
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> hashCode();
            case "toString" -> "a copy of an ended request";
            default -> {
                if (!getters.containsKey(method.getName())) {
                    throw unavailable(method);
                }
                yield getters.get(method.getName());
            }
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

    private Map<String, String[]> parameters(Method method) {
        Map<String, String[]> copied = parameters;
        if (copied == null) {
            throw unavailable(method);
        }
        return copied;
    }

    private static @Nullable String first(String @Nullable [] values) {
        return values == null || values.length == 0 ? null : values[0];
    }

    private @Nullable HttpSession session(boolean create) {
        if (create && session.get() == null) {
            session.compareAndSet(null, new UnsavedSession((ServletContext)
                    Objects.requireNonNull(getters.get("getServletContext"))));
        }
        return session.get();
    }

    private static IllegalStateException unavailable(Method method) {
        return new IllegalStateException(
                "HttpServletRequest." + method.getName() + " is not available, because this listener"
                        + " runs after the global transaction, outside its request. Read the value during the request, and put it in the event");
    }
}
