package dev.concordat.coordinator.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;

class RegistrarsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            type       | endpoints=http://r:1
            endpoints  | type=etcd
            endpoints  | type=zookeeper
            endpoints  | type=etcd endpoints=r:2379
            endpoints  | type=etcd endpoints=http://me:hunter2@r:2379
            endpoints  | type=zookeeper endpoints=http://r:2181
            endpoints  | type=zookeeper endpoints=r:70000
            service    | type=consul endpoints=http://r:1 service=a/b
            username   | type=consul endpoints=http://r:1 username=me password=hunter2
            token      | type=etcd endpoints=http://r:1 token=hunter2
            password   | type=etcd endpoints=http://r:1 username=me
            password-file | type=etcd endpoints=http://r:1 username=me password-file=missing
            password-file | type=zookeeper endpoints=r:1 username=me password=hunter2 password-file=missing
            token-file | type=consul endpoints=http://r:1 token-file=missing
            ssl-bundle | type=zookeeper endpoints=r:1 ssl-bundle=missing
            """)
    void namesTheWrongPropertyWithoutSecrets(String property, String settings) {
        MapConfigurationPropertySource source = new MapConfigurationPropertySource();
        Stream.of(settings.split(" ", -1))
                .map(pair -> pair.split("=", 2))
                .forEach(pair -> source.put("d." + pair[0], pair[1]));
        DiscoveryProperties properties = new Binder(source).bindOrCreate("d", DiscoveryProperties.class);

        assertThatThrownBy(() -> new Registrars(properties, new DefaultSslBundleRegistry()).create())
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageStartingWith("concordat.discovery." + property + ":")
                .hasMessageNotContaining("hunter2");
    }
}
