package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeIdentityTest {

    @TempDir
    private Path directory;

    private NodeIdentity of(String cluster) {
        return new NodeIdentity(RaftOptions.of(
                "n1", cluster, directory, List.of(new RaftOptions.Member("n1", "127.0.0.1", 8801)), false));
    }

    @Test
    void firstStartRequiresADedicatedDirectory() throws IOException {
        Path foreign = Files.writeString(directory.resolve("accounts.csv"), "1,2");

        assertThatThrownBy(() -> of("concordat").check())
                .isInstanceOf(LogStartException.class)
                .hasMessageContaining("accounts.csv")
                .hasMessageContaining("empty");

        Files.delete(foreign);
        Files.createDirectory(directory.resolve("lost+found"));
        Files.createFile(directory.resolve("node.lock"));
        assertThatCode(() -> of("concordat").check()).doesNotThrowAnyException();
        Files.writeString(foreign, "1,2");
        assertThatCode(() -> of("concordat").check()).doesNotThrowAnyException();
    }

    @Test
    void generationMismatchNamesTheProperty() throws IOException {
        of("concordat/2").check();

        assertThatThrownBy(() -> of("concordat").check())
                .isInstanceOf(LogStartException.class)
                .hasMessageContaining("Set concordat.raft.generation to 2");
        assertThatThrownBy(() -> of("other").check()).hasMessageContaining("concordat.cluster-id");
    }
}
