package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests that one property makes every log line a JSON object, with the key-values as fields. */
@Tag("slow")
class StructuredLogIT {

    @Test
    void everyLineIsJson(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("node.log");
        try (NodeProcess node =
                NodeProcess.start(output, directory.resolve("data"), "", "--logging.structured.format.console=ecs")) {
            assertThat(node.isReady()).isTrue();
        }

        // JVM warnings bypass the logger, so there must be none.
        List<String> lines = Files.readAllLines(output);
        assertThat(lines).isNotEmpty();
        JsonMapper json = JsonMapper.builder().build();
        List<JsonNode> logged = lines.stream().map(json::readTree).toList();
        assertThat(logged).anySatisfy(line -> {
            assertThat(line.path("message").asString()).isEqualTo("This node is now the leader");
            assertThat(line.path("term").asLong()).isPositive();
        });
    }
}
