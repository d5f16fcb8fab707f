package dev.concordat.coordinator.config;

import dev.concordat.coordinator.tls.BundleFault;
import dev.concordat.coordinator.tls.LiveBundle;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.stereotype.Component;

/** Opens the SSL bundles that the properties name. */
@Component
final class NamedBundles {

    private final SslBundles bundles;
    private final ConcordatProperties properties;
    private final ServerProperties server;

    NamedBundles(SslBundles bundles, ConcordatProperties properties, ServerProperties server) {
        this.bundles = bundles;
        this.properties = properties;
        this.server = server;
    }

    @FunctionalInterface
    private interface Opening {
        LiveBundle open(String name) throws BundleFault;
    }

    /** Returns the bundle for connections between nodes; null if they are unencrypted. */
    @Nullable
    LiveBundle members() {
        ConcordatProperties.Raft raft = properties.raft();
        return open(
                "concordat.raft.ssl-bundle",
                raft.sslBundle(),
                name -> LiveBundle.ofMembers(bundles, name, raft.certificateName()));
    }

    /** Returns the bundle for callbacks; null if none is configured. */
    @Nullable
    LiveBundle callbacks() {
        return open(
                "concordat.participants.ssl-bundle",
                properties.participants().sslBundle(),
                name -> LiveBundle.ofClient(bundles, name));
    }

    /**
     * Validates the web server's bundle, which the server reloads itself, and returns whether it requests client
     * certificates.
     */
    boolean checkServer() {
        @Nullable Ssl ssl = server.getSsl();
        if (ssl != null && ssl.isEnabled()) {
            boolean knowsClients = knowsClients(ssl);
            if (knowsClients && ssl.getBundle() == null) {
                throw new ConfigurationFault(
                        "server.ssl.client-auth",
                        "it requires server.ssl.bundle",
                        "Name a bundle that has this node's certificate and trusts the clients' CA");
            }
            open("server.ssl.bundle", ssl.getBundle(), name -> LiveBundle.ofServer(bundles, name, knowsClients));
        }
        return knowsClients(ssl);
    }

    /** Whether the API requests client certificates. */
    static boolean knowsClients(@Nullable Ssl ssl) {
        return ssl != null
                && ssl.isEnabled()
                && ssl.getClientAuth() != null
                && ssl.getClientAuth() != Ssl.ClientAuth.NONE;
    }

    private static @Nullable LiveBundle open(String property, @Nullable String name, Opening opening) {
        if (name == null) {
            return null;
        }
        try {
            return opening.open(name);
        } catch (BundleFault fault) {
            throw new ConfigurationFault(property, String.valueOf(fault.getMessage()), fault.remedy());
        }
    }
}
