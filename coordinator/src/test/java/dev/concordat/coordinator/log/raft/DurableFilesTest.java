package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {

    @Test
    void contentThatFailsHalfwayLeavesOnlyTheOldFile(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("state");
        DurableFiles.writeString(file, "old");

        assertThatThrownBy(() -> DurableFiles.write(file, out -> {
                    out.write('n');
                    out.flush();
                    throw new IllegalStateException("cannot encode");
                }))
                .hasMessage("cannot encode");

        assertThat(file).hasContent("old");
        assertThat(directory.toFile().list()).containsExactly("state");
    }
}
