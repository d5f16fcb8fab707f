package dev.concordat.participant.internal.adapter.servlet;

import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.protocol.ReadOnlyHeader;
import dev.concordat.protocol.TransactionHeader;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/** Gives a forwarded call the host, scheme and client of the original request, if its signature is valid. */
public final class RequestOriginFilter implements Filter {

    /** Keeps the origin for later dispatches, by which time the signature may have expired. */
    private static final String ATTRIBUTE = RequestOrigin.class.getName();

    private final Signatures signatures;

    public RequestOriginFilter(Signatures signatures) {
        this.signatures = signatures;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        HttpServletRequest http = (HttpServletRequest) request;
        String header = http.getHeader(TransactionHeader.NAME) == null ? ReadOnlyHeader.NAME : TransactionHeader.NAME;
        String value = http.getHeader(header);
        if (value != null && request.getAttribute(ATTRIBUTE) == null) {
            signatures
                    .verifiedOrigin(header, value)
                    .ifPresent(text -> request.setAttribute(ATTRIBUTE, RequestOrigin.parse(text)));
        }
        chain.doFilter(
                request.getAttribute(ATTRIBUTE) instanceof RequestOrigin origin
                        ? new OriginalRequest(http, origin)
                        : request,
                response);
    }

    private static final class OriginalRequest extends HttpServletRequestWrapper {
        private final RequestOrigin origin;

        OriginalRequest(HttpServletRequest request, RequestOrigin origin) {
            super(request);
            this.origin = origin;
        }

        @Override
        public String getScheme() {
            return origin.scheme();
        }

        @Override
        public boolean isSecure() {
            return origin.isSecure();
        }

        @Override
        public String getServerName() {
            return origin.serverName();
        }

        @Override
        public int getServerPort() {
            return origin.serverPort();
        }

        @Override
        public String getRemoteAddr() {
            return origin.remoteAddress();
        }

        @Override
        public String getRemoteHost() {
            return origin.remoteAddress();
        }

        @Override
        public int getRemotePort() {
            return origin.remotePort();
        }

        @Override
        @SuppressWarnings("JdkObsolete") // the servlet API's type
        public StringBuffer getRequestURL() {
            return new StringBuffer(origin.serverUrl()).append(getRequestURI());
        }

        @Override
        public @Nullable String getHeader(String name) {
            return HttpHeaders.HOST.equalsIgnoreCase(name) ? host() : super.getHeader(name);
        }

        @Override
        public Enumeration<String> getHeaders(String name) {
            return HttpHeaders.HOST.equalsIgnoreCase(name)
                    ? Collections.enumeration(List.of(host()))
                    : super.getHeaders(name);
        }

        private String host() {
            return origin.hostHeader().isEmpty()
                    ? origin.serverName() + ":" + origin.serverPort()
                    : origin.hostHeader();
        }

        /** The connection's certificate is that of the other instance, whose rights the client must not get. */
        @Override
        public @Nullable Object getAttribute(String name) {
            if (!RequestOrigin.CERTIFICATES.equals(name)) {
                return super.getAttribute(name);
            }
            X509Certificate certificate = origin.certificate();
            return certificate == null ? null : new X509Certificate[] {certificate};
        }
    }
}
