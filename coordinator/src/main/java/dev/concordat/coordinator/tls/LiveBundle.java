package dev.concordat.coordinator.tls;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Supplies the SSL context for new connections from a reloadable bundle. A changed bundle applies from the next
 * connection, unless it is unusable.
 */
public final class LiveBundle implements Supplier<SSLContext> {

    private static final Logger LOGGER = LoggerFactory.getLogger(LiveBundle.class);

    private final String name;
    private final Reader reader;
    private volatile SSLContext context;

    /** Creates an SSL context from a bundle, or throws if the bundle is unusable. */
    @FunctionalInterface
    private interface Reader {
        SSLContext read(SslBundle bundle) throws BundleFault, GeneralSecurityException;
    }

    private LiveBundle(SslBundles bundles, String name, Reader reader) throws BundleFault {
        this.name = name;
        this.reader = reader;
        try {
            this.context = read(bundles.getBundle(name));
            bundles.addBundleUpdateHandler(name, this::changed);
        } catch (NoSuchSslBundleException unknown) {
            throw new BundleFault(
                    "there is no bundle '" + name + "'"
                            + (bundles.getBundleNames().isEmpty()
                                    ? ", nor any other"
                                    : " among " + String.join(", ", bundles.getBundleNames())),
                    "Define it under spring.ssl.bundle.pem." + name + ", or name an existing bundle");
        }
    }

    /**
     * Opens a bundle for mutual TLS between members, which all have such a bundle.
     *
     * @param memberName a DNS name that every member's certificate has; null if the CA signs only members' certificates
     */
    public static LiveBundle ofMembers(SslBundles bundles, String name, @Nullable String memberName)
            throws BundleFault {
        return new LiveBundle(bundles, name, bundle -> membersContext(bundle, name, memberName));
    }

    /** Opens a bundle for outgoing calls. A client certificate is presented only if the bundle has one. */
    public static LiveBundle ofClient(SslBundles bundles, String name) throws BundleFault {
        return new LiveBundle(bundles, name, LiveBundle::clientContext);
    }

    private static SSLContext clientContext(SslBundle bundle) throws BundleFault, GeneralSecurityException {
        @Nullable OwnCertificate own = OwnCertificate.of(bundle);
        if (own != null) {
            own.requireUsable();
        }
        return bundle.createSslContext();
    }

    /**
     * Opens the bundle of a server that reloads it itself, so it is only validated and logged here.
     *
     * @param knowsClients whether clients are authenticated by certificate
     */
    public static LiveBundle ofServer(SslBundles bundles, String name, boolean knowsClients) throws BundleFault {
        return new LiveBundle(bundles, name, bundle -> {
            requireOwn(bundle, name);
            if (knowsClients) {
                requireAuthority(bundle, name, "could claim any identity");
            }
            return bundle.createSslContext();
        });
    }

    private static OwnCertificate requireOwn(SslBundle bundle, String name)
            throws BundleFault, GeneralSecurityException {
        @Nullable OwnCertificate own = OwnCertificate.of(bundle);
        if (own == null) {
            throw new BundleFault(
                    "the bundle '" + name + "' has no private key with a certificate",
                    "Set keystore.certificate and keystore.private-key of spring.ssl.bundle.pem." + name);
        }
        own.requireUsable();
        return own;
    }

    /** Requires a trust store, because without one the JVM trusts every public CA. */
    private static void requireAuthority(SslBundle bundle, String name, String danger) throws BundleFault {
        if (bundle.getStores().getTrustStore() == null) {
            throw new BundleFault(
                    "the bundle '" + name + "' has no trust store, so anyone with a certificate from a public CA "
                            + danger,
                    "Set truststore.certificate of spring.ssl.bundle.pem." + name
                            + " to the certificate of your own CA");
        }
    }

    private static SSLContext membersContext(SslBundle bundle, String name, @Nullable String memberName)
            throws BundleFault, GeneralSecurityException {
        OwnCertificate own = requireOwn(bundle, name);
        requireAuthority(bundle, name, "would be a member");
        LoggingTrustManager trust = new LoggingTrustManager(authority(bundle), memberName, "a member");
        trust.requireAccepted(own);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(bundle.getManagers().getKeyManagers(), new TrustManager[] {trust}, null);
        return context;
    }

    private static X509ExtendedTrustManager authority(SslBundle bundle) {
        return Arrays.stream(bundle.getManagers().getTrustManagers())
                .filter(X509ExtendedTrustManager.class::isInstance)
                .map(X509ExtendedTrustManager.class::cast)
                .findFirst()
                .orElseThrow();
    }

    private SSLContext read(SslBundle bundle) throws BundleFault {
        try {
            SSLContext made = reader.read(bundle);
            @Nullable OwnCertificate own = OwnCertificate.of(bundle);
            LOGGER.atInfo()
                    .addKeyValue("bundle", name)
                    .addKeyValue("subject", own == null ? "none" : own.subject())
                    .addKeyValue("until", own == null ? "-" : own.until())
                    .log("Certificate in use");
            return made;
        } catch (GeneralSecurityException | IllegalStateException unreadable) {
            throw new BundleFault(
                    "the bundle '" + name + "' cannot be read: " + unreadable.getMessage(),
                    "Check its files and passwords");
        }
    }

    private void changed(SslBundle bundle) {
        try {
            context = read(bundle);
        } catch (BundleFault unusable) {
            LOGGER.atWarn()
                    .addKeyValue("bundle", name)
                    .addKeyValue("problem", unusable.getMessage())
                    .addKeyValue("remedy", unusable.remedy())
                    .log("The changed SSL bundle is not usable: the previous certificate stays in use");
        }
    }

    /** Returns the current context, for a new connection. */
    @Override
    public SSLContext get() {
        return context;
    }
}
