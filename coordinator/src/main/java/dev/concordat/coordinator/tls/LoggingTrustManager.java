package dev.concordat.coordinator.tls;

import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A trust manager that accepts a CA's certificates and logs those that it rejects, because the rejected peer gets few
 * details.
 */
final class LoggingTrustManager extends X509ExtendedTrustManager {

    private static final Logger LOGGER = LoggerFactory.getLogger(LoggingTrustManager.class);

    /** The type code of a DNS name among the subject alternative names. */
    private static final Integer DNS_NAME = 2;

    private final X509ExtendedTrustManager delegate;
    private final @Nullable String name;
    private final String peerKind;
    private final LogRateLimiter logLimiter = new LogRateLimiter(System::nanoTime);

    /**
     * Creates the trust manager.
     *
     * @param name the DNS name that every certificate must have, if the CA also signs others; null to accept any
     * @param peerKind the kind of peer, for log messages
     */
    LoggingTrustManager(X509ExtendedTrustManager delegate, @Nullable String name, String peerKind) {
        this.delegate = delegate;
        this.name = name;
        this.peerKind = peerKind;
    }

    private interface TrustCheck {
        void verify() throws CertificateException;
    }

    /** Checks that other members with the same trust store would accept this node's certificate. */
    void requireAccepted(NodeCertificate certificate) throws InvalidBundleException {
        X509Certificate[] chain = certificate.chain().toArray(X509Certificate[]::new);
        try {
            delegate.checkClientTrusted(chain, certificate.key().getAlgorithm());
            delegate.checkServerTrusted(chain, "UNKNOWN");
            requireName(chain[0]);
        } catch (CertificateException refused) {
            throw new InvalidBundleException(
                    "other members would refuse the certificate " + certificate.subject() + ": " + reason(refused),
                    "Use a certificate that the CA in the trust store of the same bundle issued to a member,"
                            + " for both server and client authentication");
        }
    }

    private void requireName(X509Certificate certificate) throws CertificateException {
        if (name != null && !names(certificate).contains(name)) {
            throw new CertificateException("it does not have the DNS name " + name);
        }
    }

    private static List<String> names(X509Certificate certificate) throws CertificateException {
        @Nullable Collection<List<?>> alternativeNames = certificate.getSubjectAlternativeNames();
        return alternativeNames == null
                ? List.of()
                : alternativeNames.stream()
                        .filter(entry -> DNS_NAME.equals(entry.get(0)))
                        .map(entry -> String.valueOf(entry.get(1)))
                        .toList();
    }

    private void require(X509Certificate[] chain, TrustCheck trustCheck) throws CertificateException {
        try {
            trustCheck.verify();
            requireName(chain[0]);
        } catch (CertificateException refused) {
            String subject = chain[0].getSubjectX500Principal().getName();
            String reason = reason(refused);
            if (logLimiter.tryAcquire(subject + reason)) {
                LOGGER.atWarn()
                        .addKeyValue("subject", subject)
                        .addKeyValue("issuer", chain[0].getIssuerX500Principal().getName())
                        .addKeyValue("reason", reason)
                        .addKeyValue("wants-to-be", peerKind)
                        .log("Rejected a certificate");
            }
            throw refused;
        }
    }

    private static String reason(CertificateException refused) {
        for (Throwable cause = refused; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException) {
                return "it has expired";
            }
            // The second case is an issuer with a trusted name but a different key.
            if (cause instanceof CertPathBuilderException
                    || (cause instanceof CertPathValidatorException path
                            && path.getReason() == CertPathValidatorException.BasicReason.INVALID_SIGNATURE)) {
                return "it is of no authority that is trusted here";
            }
        }
        return String.valueOf(refused.getMessage());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        require(chain, () -> delegate.checkClientTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        require(chain, () -> delegate.checkServerTrusted(chain, type));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        require(chain, () -> delegate.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        require(chain, () -> delegate.checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        require(chain, () -> delegate.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        require(chain, () -> delegate.checkServerTrusted(chain, type, engine));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.getAcceptedIssuers();
    }
}
