package dev.concordat.coordinator.dispatch.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.concordat.coordinator.dispatch.Gateway;
import dev.concordat.coordinator.security.AllowedUrls;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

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
        Gateway gateway = new FlightRecordingGateway(new HttpGateway(deliveryConnections, settings, allowed, json()));
        Duration maxTimeout = settings.responseTimeout();
        return callback -> gateway.post(callback.withMaxTimeout(maxTimeout));
    }

    @Bean
    Gateway votingCallbacks(ConnectionPool votingConnections, GatewaySettings settings, AllowedUrls allowed) {
        return new FlightRecordingGateway(new HttpGateway(votingConnections, settings, allowed, json()));
    }

    /** Creates a separate mapper, because participants' responses are not parsed as strictly as REST requests. */
    static JsonMapper json() {
        return JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                // Omit null fields: older and third-party participants do not know the instance field.
                .changeDefaultPropertyInclusion(defaults ->
                        JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
                .build();
    }
}
