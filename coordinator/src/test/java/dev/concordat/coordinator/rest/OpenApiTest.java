package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/**
 * Checks that {@code docs/api/openapi.yaml} matches the description that a node serves; {@code -Dopenapi.write}
 * regenerates it. The order of the schemas depends on the order in which the JVM lists methods.
 */
@SequentialApplicationTests
class OpenApiTest {

    private static final Path FILE = Path.of("..", "docs", "api", "openapi.yaml");

    @Test
    void theCheckedInDescriptionIsTheOneServed(@TempDir Path directory) throws IOException {
        try (RunningNode node = RunningNode.start(directory)) {
            String served = node.get("/v3/api-docs.yaml").response().body();
            if (System.getProperty("openapi.write") != null) {
                Files.createDirectories(FILE.getParent());
                Files.writeString(FILE, served);
            }
            Map<String, Object> described = new Yaml().load(served);
            Map<String, Object> checkedIn = new Yaml().load(Files.readString(FILE));
            assertThat(described)
                    .as("run this test with -Dopenapi.write and check the difference in")
                    .isEqualTo(checkedIn);
        }
    }
}
