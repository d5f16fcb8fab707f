package dev.concordat.coordinator.config;

import dev.concordat.coordinator.tls.InvalidBundleException;
import dev.concordat.coordinator.tls.ReloadingSslContext;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.stereotype.Component;

/** Opens the SSL bundles that the properties name. */
@Component
final class ConfiguredSslBundles {

    private final SslBundles bundles;
    private final ConcordatProperties properties;
    private final ServerProperties server;

    ConfiguredSslBundles(SslBundles bundles, ConcordatProperties properties, ServerProperties server) {
        this.bundles = bundles;
        this.properties = properties;
        this.server = server;
    }

    @FunctionalInterface
    interface BundleOpener {
        ReloadingSslContext open(String name) throws InvalidBundleException;
    }

    /** Returns the bundle for connections between nodes; null if they are unencrypted. */
    @Nullable
    ReloadingSslContext members() {
        ConcordatProperties.Raft raft = properties.raft();
        return open(
                "concordat.raft.ssl-bundle",
                raft.sslBundle(),
                name -> ReloadingSslContext.ofMembers(bundles, name, raft.certificateName()));
    }

    /** Returns the bundle for callbacks; null if none is configured. */
    @Nullable
    ReloadingSslContext callbacks() {
        return open(
                "concordat.participants.ssl-bundle",
                properties.participants().sslBundle(),
                name -> ReloadingSslContext.ofClient(bundles, name));
    }

    /**
     * Validates the web server's bundle, which the server reloads itself, and returns whether it requests client
     * certificates.
     */
    boolean checkServer() {
        @Nullable Ssl ssl = server.getSsl();
        if (ssl != null && ssl.isEnabled()) {
            boolean clientAuth = isClientAuthEnabled(ssl);
            if (clientAuth && ssl.getBundle() == null) {
                throw new InvalidConfigurationException(
                        "server.ssl.client-auth",
                        "it requires server.ssl.bundle",
                        "Name a bundle that has this node's certificate and trusts the clients' CA");
            }
            open("server.ssl.bundle", ssl.getBundle(), name -> ReloadingSslContext.ofServer(bundles, name, clientAuth));
        }
        return isClientAuthEnabled(ssl);
    }

    /** Whether the API requests client certificates. */
    static boolean isClientAuthEnabled(@Nullable Ssl ssl) {
        return ssl != null
                && ssl.isEnabled()
                && ssl.getClientAuth() != null
                && ssl.getClientAuth() != Ssl.ClientAuth.NONE;
    }

    static @Nullable ReloadingSslContext open(String property, @Nullable String name, BundleOpener bundleOpener) {
        if (name == null) {
            return null;
        }
        try {
            return bundleOpener.open(name);
        } catch (InvalidBundleException fault) {
            throw new InvalidConfigurationException(property, String.valueOf(fault.getMessage()), fault.remedy());
        }
    }
}
