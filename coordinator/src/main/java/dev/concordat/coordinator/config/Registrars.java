package dev.concordat.coordinator.config;

import dev.concordat.coordinator.discovery.ConsulRegistrar;
import dev.concordat.coordinator.discovery.EtcdRegistrar;
import dev.concordat.coordinator.discovery.Registrar;
import dev.concordat.coordinator.discovery.ZooKeeperRegistrar;
import dev.concordat.coordinator.security.SecretFile;
import dev.concordat.coordinator.tls.ReloadingSslContext;
import dev.concordat.protocol.internal.discovery.Etcd;
import dev.concordat.protocol.internal.discovery.RegistryHttp;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;

/** Validates {@code concordat.discovery.*} and creates the registrar. Messages never include credentials. */
final class Registrars {

    private static final String PREFIX = "concordat.discovery.";
    private static final String SERVER =
            "([A-Za-z0-9][A-Za-z0-9._-]*|\\[[0-9A-Fa-f:]+]):([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])";
    private static final Pattern CONNECT_STRING =
            Pattern.compile(SERVER + "(," + SERVER + ")*(/[A-Za-z0-9_-][A-Za-z0-9._-]*)*");

    private final DiscoveryProperties properties;
    private final SslBundles bundles;

    Registrars(DiscoveryProperties properties, SslBundles bundles) {
        this.properties = properties;
        this.bundles = bundles;
    }

    /** Returns null if no registry is configured. */
    @Nullable
    Registrar create() {
        DiscoveryProperties.Type type = properties.type();
        if (type == null) {
            require(
                    properties.endpoints().isEmpty(),
                    "type",
                    "it is missing, although endpoints are set",
                    "Choose zookeeper, etcd or consul");
            return null;
        }
        String service = SettingsReader.requireValidName(PREFIX + "service", properties.service());
        checkCredentials(type == DiscoveryProperties.Type.CONSUL);
        return switch (type) {
            case ZOOKEEPER -> zooKeeper(service);
            case ETCD -> new EtcdRegistrar(new Etcd(http(), properties.username(), password()), service);
            case CONSUL -> new ConsulRegistrar(http(), service, token());
        };
    }

    private void checkCredentials(boolean consul) {
        require(
                !consul || properties.username() == null,
                "username",
                "Consul has no users",
                "Set " + PREFIX + "token instead");
        require(
                consul || (properties.token() == null && properties.tokenFile() == null),
                "token",
                "only Consul uses a token",
                "Set " + PREFIX + "username and password instead");
        require(
                (properties.username() == null) == (properties.password() == null && properties.passwordFile() == null),
                "password",
                "it requires a username, and a username requires it",
                "Set both or neither");
        require(
                properties.token() == null || properties.tokenFile() == null,
                "token",
                "token-file is set too",
                "Set only one of them");
    }

    private Registrar zooKeeper(String service) {
        String servers = String.join(",", properties.endpoints());
        require(
                CONNECT_STRING.matcher(servers).matches(),
                "endpoints",
                "it is not a list of ZooKeeper servers",
                "Write host:port,host:port, optionally followed by a chroot path");
        Supplier<@Nullable String> password = password();
        Supplier<String> digest =
                properties.username() == null ? null : () -> properties.username() + ":" + password.get();
        String bundle = properties.sslBundle();
        return new ZooKeeperRegistrar(
                servers, service, digest, tls() == null || bundle == null ? null : () -> bundles.getBundle(bundle));
    }

    private Supplier<@Nullable String> password() {
        return Passwords.read(PREFIX, properties.username(), properties.password(), properties.passwordFile());
    }

    private RegistryHttp http() {
        try {
            return new RegistryHttp(properties.endpoints(), tls());
        } catch (IllegalArgumentException malformed) {
            throw new InvalidConfigurationException(
                    PREFIX + "endpoints",
                    String.valueOf(malformed.getMessage()),
                    "List the registry's URLs, such as https://registry.example:2379");
        }
    }

    private @Nullable ReloadingSslContext tls() {
        return ConfiguredSslBundles.open(
                PREFIX + "ssl-bundle", properties.sslBundle(), name -> ReloadingSslContext.ofClient(bundles, name));
    }

    private @Nullable Supplier<String> token() {
        String token = properties.token();
        if (token != null) {
            require(
                    token.matches("[!-~]+"),
                    "token",
                    "it is not one word of ASCII characters",
                    "Use the token's secret id");
            return () -> token;
        }
        try {
            return properties.tokenFile() == null ? null : SecretFile.open(Path.of(properties.tokenFile()));
        } catch (IllegalArgumentException unusable) {
            throw new InvalidConfigurationException(
                    PREFIX + "token-file",
                    String.valueOf(unusable.getMessage()),
                    "Name a file that contains only the token");
        }
    }

    private static void require(boolean condition, String property, String problem, String remedy) {
        if (!condition) {
            throw new InvalidConfigurationException(PREFIX + property, problem, remedy);
        }
    }
}
