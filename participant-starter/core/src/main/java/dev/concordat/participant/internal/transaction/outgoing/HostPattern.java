package dev.concordat.participant.internal.transaction.outgoing;

import java.net.URI;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One entry of {@code concordat.propagation.hosts} or {@code excluded-hosts}.
 *
 * @param host a host name, an IP address, {@code *.suffix} or {@code *}
 * @param port -1 for every port
 * @param path a path prefix without a trailing slash; empty for every path
 */
record HostPattern(String host, int port, String path) {

    private static final int MAX_PORT = 65_535;
    private static final Pattern HOST = Pattern.compile("\\*|(\\*\\.)?[\\p{L}\\p{N}_][\\p{L}\\p{N}_.-]*|\\[.*]");
    private static final Pattern BARE_IPV6 = Pattern.compile("[0-9a-fA-F]*(:[0-9a-fA-F]*){2,7}");
    private static final Pattern CIDR = Pattern.compile("[0-9a-fA-F.:]+/\\d+");

    /** Parses {@code host}, {@code host:port} or a URL; returns empty if the entry is none of these. */
    static Optional<HostPattern> parse(String entry) {
        String text = entry.strip();
        if (CIDR.matcher(text).matches()) {
            return Optional.empty();
        }
        if (BARE_IPV6.matcher(text).matches()) {
            text = "[" + text + "]";
        }
        CallTarget callTarget;
        try {
            callTarget = CallTarget.of(URI.create(text.contains("://") ? text : "http://" + text));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
        String path = callTarget.path().replaceFirst("(/\\*{0,2})+$", "");
        return HOST.matcher(callTarget.host()).matches() && callTarget.port() <= MAX_PORT && !path.contains("*")
                ? Optional.of(new HostPattern(callTarget.host(), callTarget.port(), path))
                : Optional.empty();
    }

    boolean matches(CallTarget callTarget) {
        return matchesServer(callTarget)
                && (path.isEmpty()
                        || callTarget.path().equals(path)
                        || callTarget.path().startsWith(path + "/"));
    }

    /** Ignores the path. */
    boolean matchesServer(CallTarget callTarget) {
        boolean hostMatches = host.equals("*")
                || host.equals(callTarget.host())
                || (host.startsWith("*.") && callTarget.host().endsWith(host.substring(1)));
        return hostMatches && (port < 0 || port == callTarget.effectivePort());
    }
}
