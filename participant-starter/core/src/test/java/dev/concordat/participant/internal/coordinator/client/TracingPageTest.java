package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The agent ignores a name that it cannot find, so a renaming would silently break the documented configuration. */
class TracingPageTest {

    @Test
    void namesTheMethodsThatRequestDecisions() throws IOException {
        assertThat(CoordinatorClient.class).hasDeclaredMethods("commit", "abort");
        assertThat(Files.readString(Path.of("../../docs/examples/otel.yaml")))
                .contains("class: " + CoordinatorClient.class.getName(), "name: commit", "name: abort");
    }
}
