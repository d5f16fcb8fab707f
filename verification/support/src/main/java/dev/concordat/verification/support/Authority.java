package dev.concordat.verification.support;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;

/** A temporary certificate authority (CA) for a test. */
public final class Authority {

    private static final Duration PAST = Duration.ofDays(1);
    private static final Duration LIFETIME = Duration.ofDays(2);

    private final X509Bundle root;

    private Authority(X509Bundle root) {
        this.root = root;
    }

    public static Authority named(String name) {
        return new Authority(made(() ->
                builder(name, Instant.now()).setIsCertificateAuthority(true).buildSelfSigned()));
    }

    /** Issues a client and server certificate that is valid for localhost and the given DNS names. */
    public Certified certify(String name, String... dnsNames) {
        return certify(name, Instant.now(), dnsNames);
    }

    /** Issues a certificate that expired yesterday. */
    public Certified expired(String name) {
        return certify(name, Instant.now().minus(LIFETIME));
    }

    private Certified certify(String name, Instant at, String... dnsNames) {
        CertificateBuilder builder = builder(name, at)
                .addSanIpAddress("127.0.0.1")
                .addSanDnsName("localhost")
                .addExtendedKeyUsageClientAuth()
                .addExtendedKeyUsageServerAuth();
        for (String dnsName : dnsNames) {
            builder.addSanDnsName(dnsName);
        }
        return new Certified(made(() -> builder.buildIssuedBy(root)));
    }

    private static CertificateBuilder builder(String name, Instant at) {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .notBefore(at.minus(PAST))
                .notAfter(at.plus(PAST));
    }

    /** Returns the CA certificate, for the trust stores of peers. */
    public String pem() {
        return root.getCertificatePEM();
    }

    static KeyStore store(Authority... authorities) throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        try {
            store.load(null, null);
        } catch (IOException e) {
            throw new IllegalStateException("nothing is read", e);
        }
        for (Authority authority : authorities) {
            store.setCertificateEntry(String.valueOf(store.size()), authority.root.getCertificate());
        }
        return store;
    }

    @FunctionalInterface
    private interface Making {
        X509Bundle make() throws Exception;
    }

    private static X509Bundle made(Making making) {
        try {
            return making.make();
        } catch (Exception e) {
            throw new IllegalStateException("no certificate was made", e);
        }
    }
}
