package dev.concordat.protocol.internal.discovery;

import java.net.URI;
import java.util.Map;

/**
 * One instance of a service in a registry.
 *
 * @param id unique within the service
 * @param url the instance's base URL
 * @param metadata labels; a coordinator sets {@link #CLUSTER}
 */
public record ServiceEntry(String id, URI url, Map<String, String> metadata) {

    /** The metadata key of a coordinator's cluster id. */
    public static final String CLUSTER = "concordat-cluster";

    /** The metadata key of the path of a coordinator's URL, which most registries have no field for. */
    public static final String PATH = "concordat-path";

    public ServiceEntry {
        metadata = Map.copyOf(metadata);
    }

    /** Whether the instance is reached by HTTPS. */
    public boolean secure() {
        return "https".equals(url.getScheme());
    }

    /** Returns the port of the URL, or the default port of its scheme. */
    public int port() {
        if (url.getPort() >= 0) {
            return url.getPort();
        }
        return secure() ? 443 : 80;
    }
}
