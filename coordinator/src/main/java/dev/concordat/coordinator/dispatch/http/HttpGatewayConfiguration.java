package dev.concordat.coordinator.dispatch.http;

import dev.concordat.coordinator.dispatch.Gateway;
import dev.concordat.coordinator.security.AllowedUrls;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates two gateways with separate connection pools, so that hanging voting rounds cannot delay decisions. */
@Configuration(proxyBeanMethods = false)
class HttpGatewayConfiguration {

    @Bean
    ConnectionPool deliveryConnections(GatewaySettings settings, AllowedUrls allowed) {
        return new ConnectionPool("delivery", settings, allowed);
    }

    @Bean
    ConnectionPool votingConnections(GatewaySettings settings, AllowedUrls allowed) {
        return new ConnectionPool("voting", settings, allowed);
    }

    @Bean
    Gateway deliveryCallbacks(ConnectionPool deliveryConnections, GatewaySettings settings, AllowedUrls allowed) {
        Gateway gateway = new FlightRecordingGateway(new HttpGateway(deliveryConnections, settings, allowed));
        Duration maxTimeout = settings.responseTimeout();
        return callback -> gateway.post(callback.withMaxTimeout(maxTimeout));
    }

    @Bean
    Gateway votingCallbacks(ConnectionPool votingConnections, GatewaySettings settings, AllowedUrls allowed) {
        return new FlightRecordingGateway(new HttpGateway(votingConnections, settings, allowed));
    }
}
