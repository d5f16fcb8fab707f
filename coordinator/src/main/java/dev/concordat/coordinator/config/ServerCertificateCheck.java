package dev.concordat.coordinator.config;

import dev.concordat.coordinator.tls.ClientTls;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.springframework.boot.tomcat.ConfigurableTomcatWebServerFactory;
import org.springframework.boot.web.server.ConfigurableWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;

/** Validates the API's certificate before the web server loads it, because the server's errors are less specific. */
@Component
@Order(Ordered.HIGHEST_PRECEDENCE)
final class ServerCertificateCheck implements WebServerFactoryCustomizer<ConfigurableWebServerFactory> {

    private final ConfiguredSslBundles bundles;

    ServerCertificateCheck(ConfiguredSslBundles bundles) {
        this.bundles = bundles;
    }

    @Override
    public void customize(ConfigurableWebServerFactory factory) {
        if (bundles.checkServer() && factory instanceof ConfigurableTomcatWebServerFactory tomcat) {
            tomcat.addConnectorCustomizers(connector -> {
                if (connector.getProtocolHandler() instanceof AbstractHttp11Protocol<?> http) {
                    http.setSslImplementationName(ClientTls.class.getName());
                }
            });
        }
    }
}
