package dev.concordat.coordinator.tls;

import java.util.Arrays;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.tomcat.util.net.SSLHostConfigCertificate;
import org.apache.tomcat.util.net.SSLUtil;
import org.apache.tomcat.util.net.jsse.JSSEImplementation;
import org.apache.tomcat.util.net.jsse.JSSEUtil;

/**
 * The web server's TLS implementation, which also logs rejected client certificates. Tomcat instantiates it by class
 * name.
 */
public final class ClientTls extends JSSEImplementation {

    @Override
    public SSLUtil getSSLUtil(SSLHostConfigCertificate certificate) {
        return new JSSEUtil(certificate) {
            @Override
            public TrustManager[] getTrustManagers() throws Exception {
                TrustManager[] managers = super.getTrustManagers();
                return managers == null
                        ? new TrustManager[0]
                        : Arrays.stream(managers).map(ClientTls::withLogging).toArray(TrustManager[]::new);
            }
        };
    }

    private static TrustManager withLogging(TrustManager trust) {
        return trust instanceof X509ExtendedTrustManager delegate
                ? new LoggingTrustManager(delegate, null, "a client")
                : trust;
    }
}
