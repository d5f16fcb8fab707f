package dev.concordat.coordinator.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;

/** This node's TLS identity: its certificate, any intermediate certificates, and its private key. */
record NodeCertificate(List<X509Certificate> chain, PrivateKey key) {

    private static final byte[] SAMPLE = {1, 2, 3};

    /** Reads the identity from a bundle; null if the bundle has no key. */
    static @Nullable NodeCertificate of(SslBundle bundle) throws GeneralSecurityException {
        @Nullable KeyStore store = bundle.getStores().getKeyStore();
        if (store == null) {
            return null;
        }
        @Nullable String configuredAlias = bundle.getKey().getAlias();
        for (String alias : Collections.list(store.aliases())) {
            if (store.isKeyEntry(alias) && (configuredAlias == null || configuredAlias.equals(alias))) {
                List<X509Certificate> chain = Arrays.stream(store.getCertificateChain(alias))
                        .map(X509Certificate.class::cast)
                        .toList();
                return new NodeCertificate(chain, key(bundle, alias));
            }
        }
        return null;
    }

    private static PrivateKey key(SslBundle bundle, String alias) throws GeneralSecurityException {
        return Arrays.stream(bundle.getManagers().getKeyManagers())
                .filter(X509KeyManager.class::isInstance)
                .map(manager -> ((X509KeyManager) manager).getPrivateKey(alias))
                .findFirst()
                .orElseThrow(() -> new GeneralSecurityException("the key " + alias + " cannot be read"));
    }

    String subject() {
        return chain.getFirst().getSubjectX500Principal().getName();
    }

    Instant notAfter() {
        return chain.getFirst().getNotAfter().toInstant();
    }

    /**
     * Checks that the certificate is within its validity period and matches the key, since no peer would accept it
     * otherwise.
     */
    void requireUsable() throws InvalidBundleException, GeneralSecurityException {
        Instant now = Instant.now();
        Instant notBefore = chain.getFirst().getNotBefore().toInstant();
        if (now.isAfter(notAfter()) || now.isBefore(notBefore)) {
            throw new InvalidBundleException(
                    "the certificate " + subject()
                            + (now.isAfter(notAfter())
                                    ? " expired at " + notAfter()
                                    : " is valid only from " + notBefore),
                    "Replace it with a valid one, or correct the clock of this machine");
        }
        if (!matchesKey()) {
            throw new InvalidBundleException(
                    "the private key is not that of the certificate " + subject(),
                    "Use a certificate and private key that belong together");
        }
    }

    private boolean matchesKey() throws GeneralSecurityException {
        @Nullable
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            case "EdDSA" -> "EdDSA";
            default -> null;
        };
        if (!key.getAlgorithm().equals(chain.getFirst().getPublicKey().getAlgorithm())) {
            return false;
        }
        if (algorithm == null) {
            return true;
        }
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(SAMPLE);
        byte[] signed = signature.sign();
        signature.initVerify(chain.getFirst().getPublicKey());
        signature.update(SAMPLE);
        return signature.verify(signed);
    }
}
