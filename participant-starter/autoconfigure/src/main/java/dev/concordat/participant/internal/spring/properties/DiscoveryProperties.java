package dev.concordat.participant.internal.spring.properties;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The connection to etcd. Other registries are configured through Spring Cloud.
 *
 * @param type Set to etcd to find coordinators there. Other registries use the application's DiscoveryClient.
 * @param endpoints URLs of the etcd members.
 * @param username User name for etcd.
 * @param password Password for etcd.
 * @param sslBundle SSL bundle for HTTPS, with etcd's CA and this service's client certificate.
 */
@ConfigurationProperties("concordat.discovery")
public record DiscoveryProperties(
        @Nullable String type,
        @DefaultValue List<String> endpoints,
        @Nullable String username,
        @Nullable String password,
        @Nullable String sslBundle) {

    @Override
    public String toString() {
        return "DiscoveryProperties[secrets not shown]";
    }
}
