package dev.concordat.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.yaml.snakeyaml.Yaml;

/** Checks that the Compose file is consistent and that coordinators accept its variables. Runs no container. */
class ComposeFileTest {

    private final Map<String, Map<String, Object>> file = read();
    private final Map<String, Object> services = Objects.requireNonNull(file.get("services"));

    private static Map<String, Map<String, Object>> read() {
        try {
            return new Yaml().load(Files.readString(Path.of("..", "docker-compose.yml")));
        } catch (IOException missing) {
            throw new IllegalStateException(missing);
        }
    }

    private static Map<?, ?> map(@Nullable Object value) {
        return value == null ? Map.of() : (Map<?, ?>) value;
    }

    @Test
    void referencedServicesAndVolumesExist() {
        services.forEach((name, service) -> {
            assertThat(services.keySet())
                    .as(name)
                    .containsAll(names(map(service).get("depends_on")));
            if (map(service).get("volumes") instanceof List<?> volumes) {
                volumes.stream()
                        .map(volume -> volume.toString().split(":", 2)[0])
                        .filter(source -> !source.startsWith("."))
                        .forEach(source ->
                                assertThat(file.get("volumes")).as(name).containsKey(source));
            }
        });
    }

    private static List<String> names(@Nullable Object dependencies) {
        return map(dependencies).keySet().stream().map(Object::toString).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3"})
    void coordinatorAcceptsItsVariables(String node) {
        Map<String, Object> variables = new HashMap<>();
        map(map(services.get(node)).get("environment"))
                .forEach((name, value) -> variables.put(
                        name.toString(), value.toString().replaceAll("\\$\\{(\\w+):\\?[^}]*}", "value-of-$1")));
        StandardEnvironment environment = new StandardEnvironment();
        environment
                .getPropertySources()
                .replace(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                        new SystemEnvironmentPropertySource("systemEnvironment", variables));
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        ConcordatProperties limit = Binder.get(environment).bindOrCreate("concordat", ConcordatProperties.class);
        NodeSettings settings = new SettingsReader(limit, host -> false).read("0.0.0.0", false);
        assertThat(settings.node()).isEqualTo(node);
        assertThat(settings.members()).hasSize(3);
        assertThat(HistorySettingsValidator.check(settings.cluster(), limit.history(), null, settings.dataDir())
                        .url())
                .isEqualTo("jdbc:postgresql://history:5432/history");
        assertThat(services).containsKey("history");
    }
}
