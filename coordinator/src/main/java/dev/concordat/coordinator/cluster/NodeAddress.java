package dev.concordat.coordinator.cluster;

import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The address at which clients reach this node.
 *
 * @param url the configured URL, or null to derive it from the web server's address
 * @param host the host on which the web server listens
 * @param tls whether the web server uses HTTPS
 */
public record NodeAddress(String node, @Nullable String url, String host, boolean tls) {

    /** Returns the URL of this node, given the port that its web server listens on. */
    public String urlAt(int port) {
        return url == null ? (tls ? "https://" : "http://") + urlHost() + ":" + port : url;
    }

    /** Returns the host names that clients may use for this node. */
    public List<String> hosts() {
        return url == null
                ? List.of(urlHost())
                : List.of(urlHost(), URI.create(url).getHost());
    }

    private String urlHost() {
        return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
    }
}
