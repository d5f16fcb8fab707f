package dev.concordat.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class TlsFailureTest {

    private static String reason(String message) {
        return TlsFailure.reason(new IOException(new SSLHandshakeException(message)), "the-bundle");
    }

    private static String reason(CertificateException cause) {
        SSLHandshakeException failure = new SSLHandshakeException("PKIX path building failed");
        failure.initCause(cause);
        return TlsFailure.reason(failure, "the-bundle");
    }

    @Test
    void explainsRejectedServerCertificate() {
        assertThat(reason(new CertificateExpiredException())).isEqualTo("its certificate has expired: renew it there");
        assertThat(reason(new CertificateNotYetValidException())).contains("clocks");
        assertThat(reason(new CertificateException(new CertPathBuilderException("unable to find valid path"))))
                .contains("add that authority to the trust store of the-bundle");
        assertThat(reason(new CertificateException("No name matching n1 found")))
                .contains("another address")
                .contains("subjectAltName");
    }

    /** The wording of the alert differs between Java versions. */
    @Test
    void explainsRejectedClientCertificate() {
        assertThat(reason("Received fatal alert: certificate_required"))
                .isEqualTo(reason("(certificate_required) Received fatal alert: certificate_required"))
                .contains("put one into the key store of the-bundle");
        assertThat(reason("Received fatal alert: certificate_expired")).contains("renew that of the-bundle");
    }

    @Test
    void keepsTheMessageOfFailuresUnrelatedToCertificates() {
        assertThat(reason("Received fatal alert: handshake_failure"))
                .isEqualTo("it refuses the connection (handshake_failure)");
        assertThat(reason("Remote host terminated the handshake")).isEqualTo("Remote host terminated the handshake");
    }
}
