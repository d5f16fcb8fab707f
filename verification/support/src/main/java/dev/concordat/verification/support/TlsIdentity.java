package dev.concordat.verification.support;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A TLS identity: a certificate and its private key. */
public final class TlsIdentity {

    private final X509Bundle bundle;

    TlsIdentity(X509Bundle bundle) {
        this.bundle = bundle;
    }

    public String certificatePem() {
        return bundle.getCertificatePathPEM();
    }

    public String keyPem() {
        return bundle.getPrivateKeyPEM();
    }

    /** Writes {@code NAME.crt} and {@code NAME.key}, replacing existing files. */
    public void write(Path directory, String name) {
        try {
            Files.createDirectories(directory);
            Files.writeString(directory.resolve(name + ".key"), keyPem());
            Files.writeString(directory.resolve(name + ".crt"), certificatePem());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Creates an SSL context that presents this certificate and trusts the given CAs. */
    public SSLContext sslContext(TestCa... authorities) {
        try {
            return context(bundle.toKeyManagerFactory().getKeyManagers(), authorities);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Creates an SSL context that presents no certificate and trusts the given CA. */
    public static SSLContext anonymousSslContext(TestCa testCa) {
        try {
            return context(new KeyManager[0], testCa);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static SSLContext context(KeyManager[] keys, TestCa... authorities) throws GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(TestCa.trustStore(authorities));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, trust.getTrustManagers(), null);
        return context;
    }
}
