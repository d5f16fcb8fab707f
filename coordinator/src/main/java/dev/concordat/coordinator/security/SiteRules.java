package dev.concordat.coordinator.security;

import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Prevents other sites' pages from using a browser on this machine to call a node that requires no token. Browsers
 * identify the calling page in {@code Origin} and {@code Sec-Fetch-Site}. A page whose host name was pointed at this
 * node (DNS rebinding) is detected by that name in {@code Host}. Pure and thread-safe.
 */
public final class SiteRules {

    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(?:\\.[0-9]{1,3}){3}|\\[::1]");
    private static final Pattern PORT = Pattern.compile(":[0-9]*$");
    private static final Set<String> OWN_SITE = new TreeSet<>(Set.of("same-origin", "none"));

    private final boolean anyHost;
    private final Set<String> ownHosts = new TreeSet<>();

    /** Nearly every request repeats the last accepted header. */
    private volatile String lastOwnHost = "localhost";

    /** The reason for rejecting a request. */
    public enum Refusal {
        /** It is for a host that is not this node. */
        FOREIGN_HOST,
        /** A page of another site sent it. */
        FOREIGN_ORIGIN
    }

    /**
     * Creates the rules.
     *
     * @param anyHost whether a token is required. A foreign page has none, so any host name is then accepted, such as a
     *     load balancer's
     * @param ownHosts this node's names and addresses, in addition to loopback
     */
    public SiteRules(boolean anyHost, Iterable<String> ownHosts) {
        this.anyHost = anyHost;
        ownHosts.forEach(host -> this.ownHosts.add(host.toLowerCase(Locale.ROOT)));
    }

    /**
     * Checks a request's headers.
     *
     * @param host null if the header is absent, as it never is from a browser
     * @param fetchSite the header {@code Sec-Fetch-Site}
     * @param sameOriginOnly false for a read-only request that any site may link to, such as a page
     */
    public Optional<Refusal> refusal(
            @Nullable String host, @Nullable String origin, @Nullable String fetchSite, boolean sameOriginOnly) {
        if (host != null && !anyHost && !isOwnHost(host)) {
            return Optional.of(Refusal.FOREIGN_HOST);
        }
        boolean foreign = (origin != null && !isSameOrigin(origin, host))
                || (fetchSite != null && !OWN_SITE.contains(fetchSite.toLowerCase(Locale.ROOT)));
        return sameOriginOnly && foreign ? Optional.of(Refusal.FOREIGN_ORIGIN) : Optional.empty();
    }

    private boolean isOwnHost(String host) {
        if (host.equals(lastOwnHost)) {
            return true;
        }
        String name = PORT.matcher(host.toLowerCase(Locale.ROOT)).replaceFirst("");
        boolean own = LOOPBACK.matcher(name).matches() || ownHosts.contains(name);
        if (own) {
            lastOwnHost = host;
        }
        return own;
    }

    /** Whether the origin matches the requested host, as it does for this node's own pages. */
    private static boolean isSameOrigin(String origin, @Nullable String host) {
        try {
            String authority = URI.create(origin).getRawAuthority();
            return authority != null && authority.equalsIgnoreCase(host);
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }
}
