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
public final class ReloadingSslContext implements Supplier<SSLContext> {

    private static final Logger LOGGER = LoggerFactory.getLogger(ReloadingSslContext.class);

    private final String name;
    private final ContextFactory factory;
    private volatile SSLContext context;

    /** Creates an SSL context from a bundle, or throws if the bundle is unusable. */
    @FunctionalInterface
    private interface ContextFactory {
        SSLContext read(SslBundle bundle) throws InvalidBundleException, GeneralSecurityException;
    }

    private ReloadingSslContext(SslBundles bundles, String name, ContextFactory factory) throws InvalidBundleException {
        this.name = name;
        this.factory = factory;
        try {
            this.context = read(bundles.getBundle(name));
            bundles.addBundleUpdateHandler(name, this::onBundleUpdate);
        } catch (NoSuchSslBundleException unknown) {
            throw new InvalidBundleException(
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
    public static ReloadingSslContext ofMembers(SslBundles bundles, String name, @Nullable String memberName)
            throws InvalidBundleException {
        return new ReloadingSslContext(bundles, name, bundle -> membersContext(bundle, name, memberName));
    }

    /** Opens a bundle for outgoing calls. A client certificate is presented only if the bundle has one. */
    public static ReloadingSslContext ofClient(SslBundles bundles, String name) throws InvalidBundleException {
        return new ReloadingSslContext(bundles, name, ReloadingSslContext::clientContext);
    }

    private static SSLContext clientContext(SslBundle bundle) throws InvalidBundleException, GeneralSecurityException {
        @Nullable NodeCertificate certificate = NodeCertificate.of(bundle);
        if (certificate != null) {
            certificate.requireUsable();
        }
        return bundle.createSslContext();
    }

    /**
     * Opens the bundle of a server that reloads it itself, so it is only validated and logged here.
     *
     * @param clientAuth whether clients are authenticated by certificate
     */
    public static ReloadingSslContext ofServer(SslBundles bundles, String name, boolean clientAuth)
            throws InvalidBundleException {
        return new ReloadingSslContext(bundles, name, bundle -> {
            requireCertificate(bundle, name);
            if (clientAuth) {
                requireTrustStore(bundle, name, "could claim any identity");
            }
            return bundle.createSslContext();
        });
    }

    private static NodeCertificate requireCertificate(SslBundle bundle, String name)
            throws InvalidBundleException, GeneralSecurityException {
        @Nullable NodeCertificate certificate = NodeCertificate.of(bundle);
        if (certificate == null) {
            throw new InvalidBundleException(
                    "the bundle '" + name + "' has no private key with a certificate",
                    "Set keystore.certificate and keystore.private-key of spring.ssl.bundle.pem." + name);
        }
        certificate.requireUsable();
        return certificate;
    }

    /** Requires a trust store, because without one the JVM trusts every public CA. */
    private static void requireTrustStore(SslBundle bundle, String name, String consequence)
            throws InvalidBundleException {
        if (bundle.getStores().getTrustStore() == null) {
            throw new InvalidBundleException(
                    "the bundle '" + name + "' has no trust store, so anyone with a certificate from a public CA "
                            + consequence,
                    "Set truststore.certificate of spring.ssl.bundle.pem." + name
                            + " to the certificate of your own CA");
        }
    }

    private static SSLContext membersContext(SslBundle bundle, String name, @Nullable String memberName)
            throws InvalidBundleException, GeneralSecurityException {
        NodeCertificate certificate = requireCertificate(bundle, name);
        requireTrustStore(bundle, name, "would be a member");
        LoggingTrustManager trust = new LoggingTrustManager(trustManager(bundle), memberName, "a member");
        trust.requireAccepted(certificate);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(bundle.getManagers().getKeyManagers(), new TrustManager[] {trust}, null);
        return context;
    }

    private static X509ExtendedTrustManager trustManager(SslBundle bundle) {
        return Arrays.stream(bundle.getManagers().getTrustManagers())
                .filter(X509ExtendedTrustManager.class::isInstance)
                .map(X509ExtendedTrustManager.class::cast)
                .findFirst()
                .orElseThrow();
    }

    private SSLContext read(SslBundle bundle) throws InvalidBundleException {
        try {
            SSLContext created = factory.read(bundle);
            @Nullable NodeCertificate certificate = NodeCertificate.of(bundle);
            LOGGER.atInfo()
                    .addKeyValue("bundle", name)
                    .addKeyValue("subject", certificate == null ? "none" : certificate.subject())
                    .addKeyValue("until", certificate == null ? "-" : certificate.notAfter())
                    .log("Certificate in use");
            return created;
        } catch (GeneralSecurityException | IllegalStateException unreadable) {
            throw new InvalidBundleException(
                    "the bundle '" + name + "' cannot be read: " + unreadable.getMessage(),
                    "Check its files and passwords");
        }
    }

    private void onBundleUpdate(SslBundle bundle) {
        try {
            context = read(bundle);
        } catch (InvalidBundleException unusable) {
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
