package dev.concordat.verification.support;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;

/** A temporary certificate authority (CA) for a test. */
public final class TestCa {

    private static final Duration VALIDITY_MARGIN = Duration.ofDays(1);
    private static final Duration LIFETIME = Duration.ofDays(2);

    private final X509Bundle root;

    private TestCa(X509Bundle root) {
        this.root = root;
    }

    public static TestCa named(String name) {
        return new TestCa(build(() ->
                builder(name, Instant.now()).setIsCertificateAuthority(true).buildSelfSigned()));
    }

    /** Issues a client and server certificate that is valid for localhost and the given DNS names. */
    public TlsIdentity issue(String name, String... dnsNames) {
        return issue(name, Instant.now(), dnsNames);
    }

    /** Issues a certificate that expired yesterday. */
    public TlsIdentity issueExpired(String name) {
        return issue(name, Instant.now().minus(LIFETIME));
    }

    private TlsIdentity issue(String name, Instant at, String... dnsNames) {
        CertificateBuilder builder = builder(name, at)
                .addSanIpAddress("127.0.0.1")
                .addSanDnsName("localhost")
                .addExtendedKeyUsageClientAuth()
                .addExtendedKeyUsageServerAuth();
        for (String dnsName : dnsNames) {
            builder.addSanDnsName(dnsName);
        }
        return new TlsIdentity(build(() -> builder.buildIssuedBy(root)));
    }

    private static CertificateBuilder builder(String name, Instant at) {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .notBefore(at.minus(VALIDITY_MARGIN))
                .notAfter(at.plus(VALIDITY_MARGIN));
    }

    /** Returns the CA certificate, for the trust stores of peers. */
    public String pem() {
        return root.getCertificatePEM();
    }

    static KeyStore trustStore(TestCa... authorities) throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        try {
            store.load(null, null);
        } catch (IOException e) {
            throw new IllegalStateException("nothing is read", e);
        }
        for (TestCa testCa : authorities) {
            store.setCertificateEntry(String.valueOf(store.size()), testCa.root.getCertificate());
        }
        return store;
    }

    @FunctionalInterface
    private interface BundleFactory {
        X509Bundle create() throws Exception;
    }

    private static X509Bundle build(BundleFactory factory) {
        try {
            return factory.create();
        } catch (Exception e) {
            throw new IllegalStateException("no certificate was made", e);
        }
    }
}
