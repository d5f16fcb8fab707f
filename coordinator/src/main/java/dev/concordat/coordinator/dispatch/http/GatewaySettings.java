package dev.concordat.coordinator.dispatch.http;

import java.time.Duration;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The settings for HTTP calls to participants.
 *
 * @param coordinator cluster id, sent with every call
 * @param token read for each call and sent as {@code Authorization: Bearer}, if participants require one
 * @param connectTimeout timeout of one connection attempt
 * @param responseTimeout timeout of one delivery; a voting round has its own
 * @param maxResponseBytes larger responses are not read
 * @param maxConnections total limit, applied separately to deliveries and voting rounds so that neither starves the
 *     other
 * @param maxConnectionsPerHost limit per participant address, also applied separately to each
 * @param tls SSL context for each new HTTPS connection; null for the JVM's trust store and no client certificate
 */
public record GatewaySettings(
        String coordinator,
        @Nullable Supplier<String> token,
        Duration connectTimeout,
        Duration responseTimeout,
        int maxResponseBytes,
        int maxConnections,
        int maxConnectionsPerHost,
        @Nullable Supplier<SSLContext> tls) {

    public GatewaySettings {
        if (coordinator.isBlank()) {
            throw new IllegalArgumentException("the cluster id must not be blank");
        }
        if (!connectTimeout.isPositive() || !responseTimeout.isPositive()) {
            throw new IllegalArgumentException("connect-timeout and response-timeout must be positive");
        }
        if (maxResponseBytes < 1 || maxConnections < 1 || maxConnectionsPerHost < 1) {
            throw new IllegalArgumentException(
                    "max-response-bytes, max-connections and max-connections-per-host must be positive");
        }
    }

    public static GatewaySettings defaults(
            String coordinator, @Nullable Supplier<String> token, @Nullable Supplier<SSLContext> tls) {
        return new GatewaySettings(
                coordinator, token, Duration.ofSeconds(1), Duration.ofSeconds(5), 256 * 1024, 512, 64, tls);
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "GatewaySettings[coordinator=" + coordinator + "]";
    }
}
