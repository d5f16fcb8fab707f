package dev.concordat.coordinator.security;

import dev.concordat.protocol.internal.discovery.AddressRange;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The allow-list of URLs that this coordinator may call ({@code concordat.participants.allowed-urls}, contract.md 2).
 * It is needed because callers supply the URLs, and the coordinator can reach hosts that they may not.
 *
 * <p>A URL is parsed with a strict grammar that accepts only one spelling, and rejects anything that two parsers could
 * interpret differently. The address that a name resolves to is checked again when connecting ({@link
 * #refusalOfAddress}), because DNS records can change after a URL was accepted.
 *
 * <p>Thread-safe. It resolves no names, and always returns the same result for the same address.
 */
public final class AllowedUrls {

    /** The default allow-list: this machine, on any port. */
    public static final List<String> DEFAULT_ENTRIES = List.of("http://127.0.0.1", "http://localhost", "http://[::1]");

    private static final int MAX_LENGTH = 2_048;
    private static final int MAX_PORT = 65_535;

    /** The size of the cache of allowed URLs, which avoids parsing the same few for every commit. */
    private static final int MAX_CACHED = 1_000;

    /** No userinfo, query, fragment, percent sign, backslash, semicolon or control character can match. */
    private static final Pattern URL_PATTERN = Pattern.compile("(?<scheme>https?)://"
            + "(?<host>[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?|\\[[0-9a-f:]+])"
            + "(?::(?<port>[1-9][0-9]{0,4}))?"
            + "(?<path>(?:/[A-Za-z0-9._~!$&'()*+,=:@-]+)*/?)");

    /** An entry whose host is {@code *.suffix} or a CIDR range. Without a scheme it allows both. */
    private static final Pattern WILDCARD_PATTERN = Pattern.compile("(?:(?<scheme>https?)://)?"
            + "(?:\\*\\.(?<suffix>[a-z0-9.-]+)|(?<range>(?:[0-9.]+|\\[[0-9a-f:]+]|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]*)/[0-9]{1,3}))"
            + "(?<rest>[:/].*)?");

    private static final Pattern ILLEGAL_IN_QUERY =
            Pattern.compile("[^A-Za-z0-9._~!$&'()*+,;=:@/?%\\[\\]-]|%(?![0-9A-Fa-f]{2})");

    private static final Pattern ESCAPE = Pattern.compile("%[0-9A-Fa-f]{2}");

    /** Matches a decoded path segment with which a server could leave the allowed path. */
    private static final Pattern AMBIGUOUS_SEGMENT = Pattern.compile("[/\\\\;%?#\\p{Cc}\\x{FFFD}]|^[. ]+$");

    private static final Pattern DOT_SEGMENT = Pattern.compile("/\\.{1,2}/");

    private static final Pattern LABELS =
            Pattern.compile("[a-z0-9]([a-z0-9-]*[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*");
    private static final Pattern LAST_LABEL_IS_NUMBER = Pattern.compile("(.*\\.)?([0-9]+|0x[0-9a-f]*)");
    private static final Pattern DOTTED_QUAD =
            Pattern.compile("(?:(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(?:\\.(?!$)|$)){4}");

    /** Cloud metadata service addresses that are not link-local. */
    private static final Set<InetAddress> METADATA =
            Set.of(InetAddress.ofLiteral("fd00:ec2::254"), InetAddress.ofLiteral("100.100.100.200"));

    private final List<Entry> entries;
    private final Set<String> allowedCache = ConcurrentHashMap.newKeySet();

    private AllowedUrls(List<Entry> entries) {
        this.entries = List.copyOf(entries);
    }

    /**
     * Reads the configured entries, each {@code scheme://host[:port][/path]}: without a port any port is allowed,
     * without a path any path. The host may be {@code *.suffix}, or a CIDR range such as {@code 10.0.0.0/8}.
     *
     * @throws IllegalArgumentException if an entry is not of that form; the message names the entry and the remedy
     */
    public static AllowedUrls of(List<String> entries) {
        return new AllowedUrls(entries.stream().flatMap(AllowedUrls::entries).toList());
    }

    /** Returns the allow-list for this machine only. */
    public static AllowedUrls defaults() {
        return of(DEFAULT_ENTRIES);
    }

    /** Returns why the URL may not be called, worded for the caller, or null if it is allowed. */
    public @Nullable String refusalOf(String url) {
        if (allowedCache.contains(url)) {
            return null;
        }
        Address address;
        try {
            address = parse(url);
        } catch (IllegalArgumentException malformed) {
            return malformed.getMessage();
        }
        if (entries.stream().noneMatch(entry -> entry.covers(address))) {
            return "it matches no entry of concordat.participants.allowed-urls";
        }
        if (allowedCache.size() >= MAX_CACHED) {
            allowedCache.clear();
        }
        allowedCache.add(url);
        return null;
    }

    /** Percent-encodes the characters that are illegal in a query, and keeps existing escapes. */
    public static String encodeQuery(String query) {
        HexFormat escapes = HexFormat.of().withPrefix("%").withUpperCase();
        return ILLEGAL_IN_QUERY
                .matcher(query)
                .replaceAll(illegal -> escapes.formatHex(illegal.group().getBytes(StandardCharsets.UTF_8)));
    }

    /** Like {@link #refusalOf}, for a URL that may have a query, and escapes below the allowed path. */
    public @Nullable String refusalOfLink(String url) {
        int query = url.contains("?") ? url.indexOf('?') : url.length();
        return ILLEGAL_IN_QUERY.matcher(url).find(query)
                ? "its query has a character that must be percent-encoded"
                : refusalOfEscaped(url.substring(0, query));
    }

    private @Nullable String refusalOfEscaped(String url) {
        String refusal = refusalOf(ESCAPE.matcher(url).replaceAll("_"));
        if (refusal != null || !url.contains("%")) {
            return refusal;
        }
        int firstEscapedSegment = url.lastIndexOf('/', url.indexOf('%')) + 1;
        boolean ambiguous = Stream.of(url.substring(firstEscapedSegment).split("/", -1))
                .map(segment ->
                        Normalizer.normalize(URLDecoder.decode(segment, StandardCharsets.UTF_8), Normalizer.Form.NFKC))
                .anyMatch(AMBIGUOUS_SEGMENT.asPredicate());
        return ambiguous
                ? "its path encodes a separator, a control character, a segment of dots or invalid UTF-8"
                : refusalOf(url.substring(0, firstEscapedSegment));
    }

    /**
     * Returns why an allowed URL may not connect to this address, or null if it may. A host that names this machine
     * must resolve to it, and no other name may resolve to it or to a special-purpose address.
     *
     * @param host the host as the URL spells it, an IPv6 address with or without brackets
     * @param resolved one of the addresses that it resolved to
     */
    public @Nullable String refusalOfAddress(String host, InetAddress resolved) {
        InetAddress literal = literal(host);
        if (literal != null) {
            return literal.equals(resolved) ? null : host + " resolved to another address";
        }
        if (host.equals("localhost")) {
            return resolved.isLoopbackAddress() ? null : "localhost resolved to an address of another machine";
        }
        return isSpecial(resolved)
                ? host + " resolved to a loopback, link-local or otherwise special address; allow the literal address"
                        + " if that is meant"
                : null;
    }

    private static boolean isSpecial(InetAddress address) {
        byte[] bytes = address.getAddress();
        boolean reserved =
                address instanceof Inet4Address ? bytes[0] == 0 || (bytes[0] & 0xf0) == 0xf0 : embedsIpv4(bytes);
        return reserved
                || address.isLoopbackAddress()
                || address.isLinkLocalAddress()
                || address.isAnyLocalAddress()
                || address.isMulticastAddress()
                || METADATA.contains(address);
    }

    /** Detects IPv4-compatible (::/96) and NAT64 (64:ff9b::/96) addresses, which reach an unchecked IPv4 address. */
    private static boolean embedsIpv4(byte[] bytes) {
        boolean nat64 = bytes[0] == 0 && bytes[1] == 0x64 && bytes[2] == (byte) 0xff && bytes[3] == (byte) 0x9b;
        for (int i = nat64 ? 4 : 0; i < 12; i++) {
            if (bytes[i] != 0) {
                return false;
            }
        }
        return true;
    }

    private static Stream<Entry> entries(String text) {
        try {
            Matcher wildcard = WILDCARD_PATTERN.matcher(text);
            if (wildcard.matches()) {
                return wildcardEntries(wildcard).stream();
            }
            Address address = parse(text);
            InetAddress literal = literal(address.host());
            if (literal != null && (literal.isAnyLocalAddress() || literal.isMulticastAddress())) {
                throw new IllegalArgumentException("nothing can be called at that address");
            }
            return Stream.of(new Entry(address, address.host()::equals));
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "concordat.participants.allowed-urls: '" + printable(text) + "' is not usable: "
                            + malformed.getMessage() + "; write scheme://host[:port][/path], for example"
                            + " https://bank-a.example, https://*.bank.example, http://10.0.0.0/8:8711 or http://127.0.0.1:8711",
                    malformed);
        }
    }

    private static List<Entry> wildcardEntries(Matcher matcher) {
        String suffix = matcher.group("suffix");
        if (suffix != null && literal(suffix) != null) {
            throw new IllegalArgumentException("its suffix is an address");
        }
        Predicate<String> hosts = suffix == null
                ? inRange(AddressRange.parse(matcher.group("range")))
                : host -> host.endsWith("." + suffix);
        String rest = "://" + Objects.requireNonNullElse(suffix, "range")
                + Objects.requireNonNullElse(matcher.group("rest"), "");
        return (matcher.group("scheme") == null ? Stream.of("http", "https") : Stream.of(matcher.group("scheme")))
                .map(scheme -> new Entry(parse(scheme + rest), hosts))
                .toList();
    }

    /**
     * A range matches only addresses, never names. It excludes special addresses, so that a wide range does not open this
     * machine or a metadata service; only a range of loopback addresses allows those.
     */
    private static Predicate<String> inRange(AddressRange range) {
        boolean loopback = range.first().isLoopbackAddress();
        if (!loopback && range.bits() >= Byte.SIZE && isSpecial(range.first())) {
            throw new IllegalArgumentException("it is a range of special addresses, which must be allowed one by one");
        }
        return host -> {
            InetAddress address = literal(host);
            return address != null && range.contains(address) && (loopback || !isSpecial(address));
        };
    }

    private static Address parse(String text) {
        if (text.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("it is longer than " + MAX_LENGTH + " characters");
        }
        Matcher matcher = URL_PATTERN.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("it is not of the form http[s]://host[:port][/path] in lower case,"
                    + " without userinfo, query, fragment, escapes or empty path segments");
        }
        String path = matcher.group("path");
        if (DOT_SEGMENT.matcher("/" + path + "/").find()) {
            throw new IllegalArgumentException("its path has a segment of dots");
        }
        String port = matcher.group("port");
        if (port != null && Integer.parseInt(port) > MAX_PORT) {
            throw new IllegalArgumentException("there is no port " + port);
        }
        return new Address(
                matcher.group("scheme"),
                checkedHost(matcher.group("host")),
                port == null ? -1 : Integer.parseInt(port),
                path);
    }

    private static String checkedHost(String host) {
        InetAddress literal = literal(host);
        if (host.startsWith("[")
                ? literal == null || literal instanceof Inet4Address
                : !LABELS.matcher(host).matches()) {
            throw new IllegalArgumentException("its host is not well formed");
        }
        if (literal == null && LAST_LABEL_IS_NUMBER.matcher(host).matches()) {
            throw new IllegalArgumentException("its host looks like an IPv4 address in an unusual spelling");
        }
        return host;
    }

    private static @Nullable InetAddress literal(String host) {
        boolean quad = DOTTED_QUAD.matcher(host).matches();
        if (!quad && host.indexOf(':') < 0) {
            return null;
        }
        try {
            return InetAddress.ofLiteral(host.startsWith("[") ? host.substring(1, host.length() - 1) : host);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private static String printable(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }

    /**
     * An entry of the allow-list.
     *
     * @param base supplies the scheme, port and path
     */
    private record Entry(Address base, Predicate<String> hosts) {

        boolean covers(Address url) {
            return hosts.test(url.host()) && base.coversIgnoringHost(url);
        }
    }

    /**
     * A parsed base URL.
     *
     * @param port -1 if none was given
     */
    private record Address(String scheme, String host, int port, String path) {

        boolean coversIgnoringHost(Address other) {
            return scheme.equals(other.scheme)
                    && (port == -1 || port == other.effectivePort())
                    && withSlash(other.path).startsWith(withSlash(path));
        }

        private int effectivePort() {
            if (port != -1) {
                return port;
            }
            return scheme.equals("https") ? 443 : 80;
        }

        private static String withSlash(String path) {
            return path.endsWith("/") ? path : path + "/";
        }
    }
}
