package dev.concordat.participant.internal.adapter.servlet;

import jakarta.servlet.http.HttpServletRequest;
import java.io.ByteArrayInputStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * How a request reached the instance that has forwarded it.
 *
 * @param hostHeader empty if it had none
 * @param certificate the client's certificate; null if it presented none
 */
record RequestOrigin(
        String scheme,
        String serverName,
        int serverPort,
        String hostHeader,
        String remoteAddress,
        int remotePort,
        @Nullable X509Certificate certificate) {

    static final String CERTIFICATES = "jakarta.servlet.request.X509Certificate";

    static RequestOrigin of(HttpServletRequest request) {
        return new RequestOrigin(
                request.getScheme(),
                request.getServerName(),
                request.getServerPort(),
                Objects.requireNonNullElse(request.getHeader(HttpHeaders.HOST), ""),
                request.getRemoteAddr(),
                request.getRemotePort(),
                request.getAttribute(CERTIFICATES) instanceof X509Certificate[] chain && chain.length > 0
                        ? chain[0]
                        : null);
    }

    /** Reads a result of {@link #format}, which a signature has shown it to be. */
    static RequestOrigin parse(String text) {
        List<String> parts = Stream.of(text.split("/", -1))
                .map(part -> URLDecoder.decode(part, StandardCharsets.UTF_8))
                .toList();
        return new RequestOrigin(
                parts.get(0),
                parts.get(1),
                Integer.parseInt(parts.get(2)),
                parts.get(3),
                parts.get(4),
                Integer.parseInt(parts.get(5)),
                parts.get(6).isEmpty() ? null : decode(parts.get(6)));
    }

    String format() {
        return Stream.of(
                        scheme,
                        serverName,
                        serverPort,
                        hostHeader,
                        remoteAddress,
                        remotePort,
                        certificate == null ? "" : encode(certificate))
                .map(part -> URLEncoder.encode(String.valueOf(part), StandardCharsets.UTF_8))
                .collect(Collectors.joining("/"));
    }

    boolean isSecure() {
        return scheme.equals("https");
    }

    /** Returns the URL of the server as the client has addressed it, without a path. */
    String serverUrl() {
        return scheme + "://" + serverName + (serverPort == (isSecure() ? 443 : 80) ? "" : ":" + serverPort);
    }

    private static String encode(X509Certificate certificate) {
        try {
            return Base64.getUrlEncoder().withoutPadding().encodeToString(certificate.getEncoded());
        } catch (CertificateException e) {
            throw new IllegalArgumentException("the client's certificate cannot be encoded", e);
        }
    }

    private static X509Certificate decode(String text) {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(
                            new ByteArrayInputStream(Base64.getUrlDecoder().decode(text)));
        } catch (CertificateException e) {
            throw new IllegalArgumentException("the client's certificate cannot be decoded", e);
        }
    }
}
