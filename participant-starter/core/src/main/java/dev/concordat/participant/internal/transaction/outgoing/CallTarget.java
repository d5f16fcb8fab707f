package dev.concordat.participant.internal.transaction.outgoing;

import java.net.URI;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The destination of a call. Unlike {@link URI#getHost()}, this accepts host names that clients accept but RFC 2396 does
 * not, such as {@code order_service}.
 *
 * @param host in lower case, without a trailing dot; empty if the URL has none
 * @param port -1 if the URL has none
 */
public record CallTarget(String scheme, String host, int port, String path) {

    /** The scheme of Dubbo calls. A registry assigns their hosts, so they count as listed unless they are excluded. */
    public static final String DUBBO = "dubbo";

    /** The scheme of gRPC calls. */
    public static final String GRPC = "grpc";

    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;
    private static final Pattern AUTHORITY = Pattern.compile("(?:.*@)?(\\[[^\\]]*]|[^:]*)(?::(\\d{0,5}))?");
    private static final Pattern URL = Pattern.compile("\\s*([a-zA-Z][a-zA-Z0-9+.-]*://[^/?#]*)([^?#]*)");
    private static final Pattern ILLEGAL_IN_PATH = Pattern.compile("[^\\w/.~-]");

    public static CallTarget of(URI url) {
        String scheme = url.getScheme() == null ? "" : url.getScheme().toLowerCase(Locale.ROOT);
        String path = url.getRawPath() == null ? "" : url.getRawPath();
        if (url.getHost() != null) {
            return new CallTarget(scheme, normalize(url.getHost()), url.getPort(), path);
        }
        Matcher authority = AUTHORITY.matcher(url.getRawAuthority() == null ? "" : url.getRawAuthority());
        return authority.matches()
                ? new CallTarget(scheme, normalize(authority.group(1)), port(authority.group(2)), path)
                : new CallTarget(scheme, "", -1, path);
    }

    /**
     * Parses a URL that a client may accept although it is no valid URI, to classify it and to name it in messages. The
     * result has no host if none is recognized.
     */
    public static URI parse(String url) {
        try {
            return URI.create(url);
        } catch (IllegalArgumentException invalid) {
            Matcher parts = URL.matcher(url);
            try {
                return URI.create(
                        parts.lookingAt()
                                ? parts.group(1)
                                        + ILLEGAL_IN_PATH
                                                .matcher(parts.group(2))
                                                .replaceAll("_")
                                : "");
            } catch (IllegalArgumentException invalidAuthority) {
                return URI.create("");
            }
        }
    }

    private static String normalize(String host) {
        String lower = host.toLowerCase(Locale.ROOT);
        return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
    }

    private static int port(@Nullable String digits) {
        return digits == null || digits.isEmpty() ? -1 : Integer.parseInt(digits);
    }

    /** Returns the port, or the default port of the scheme. */
    public int effectivePort() {
        if (port >= 0) {
            return port;
        }
        return scheme.equals("https") || scheme.equals(GRPC) ? HTTPS_PORT : HTTP_PORT;
    }

    /** Returns the host with its port. */
    public String authority() {
        return host.isEmpty() ? "an unknown host" : host + (port < 0 ? "" : ":" + port);
    }

    /** Returns the URL without user information and query, which may hold secrets. */
    @Override
    public String toString() {
        return host.isEmpty()
                ? "a URL without a recognizable host (path '" + path + "')"
                : scheme + "://" + authority() + path;
    }
}
