package dev.concordat.coordinator.config;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The service registry in which the node registers while it is ready.
 *
 * @param type Service registry: zookeeper, etcd or consul. By default the node does not register.
 * @param endpoints URLs of the registry, or host:port for ZooKeeper.
 * @param service Service name under which the node registers.
 * @param metadata Further labels of the registry entry.
 * @param username User name for etcd, or for ZooKeeper's digest authentication.
 * @param password Password for etcd or ZooKeeper.
 * @param passwordFile File that contains the password for etcd or ZooKeeper. Reloaded when it changes.
 * @param token ACL token for Consul.
 * @param tokenFile File that contains the ACL token for Consul. Reloaded when it changes.
 * @param sslBundle SSL bundle for TLS, with the registry's CA and the client certificate.
 */
@ConfigurationProperties("concordat.discovery")
record DiscoveryProperties(
        @Nullable Type type,
        @DefaultValue List<String> endpoints,
        @DefaultValue("concordat") String service,
        @DefaultValue Map<String, String> metadata,
        @Nullable String username,
        @Nullable String password,
        @Nullable String passwordFile,
        @Nullable String token,
        @Nullable String tokenFile,
        @Nullable String sslBundle) {

    /** The supported registries. */
    enum Type {
        ZOOKEEPER,
        ETCD,
        CONSUL
    }

    @Override
    public String toString() {
        return "DiscoveryProperties[secrets not shown]";
    }
}
