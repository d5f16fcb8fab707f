package dev.concordat.coordinator.web;

import dev.concordat.coordinator.web.overload.KeepAliveProtocol;
import dev.concordat.coordinator.web.overload.KeepAliveValve;
import dev.concordat.coordinator.web.problem.ProblemReportValve;
import org.apache.catalina.core.StandardHost;
import org.apache.tomcat.util.buf.EncodedSolidusHandling;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures Tomcat to return its own rejections as problems, and to keep connections open after a 503. */
@Configuration(proxyBeanMethods = false)
class TomcatConfiguration {

    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> problemsOfTomcat() {
        return factory -> {
            factory.addContextCustomizers(context -> {
                if (context.getParent() instanceof StandardHost host) {
                    host.setErrorReportValveClass(ProblemReportValve.class.getName());
                }
            });
            // A lock name may contain slashes. They stay encoded, and so never separate path segments.
            factory.addConnectorCustomizers(connector -> {
                connector.setEncodedSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
                connector.setEncodedReverseSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
            });
            factory.setProtocol(KeepAliveProtocol.class.getName());
            factory.addEngineValves(new KeepAliveValve(), new ClientConnection.Valve());
        };
    }
}
