package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.CoordinatorState;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFilesTest {

    private static final TermIndex AT = TermIndex.valueOf(2, 7);

    @TempDir
    Path directory = Path.of("");

    private final SnapshotFiles files = new SnapshotFiles();

    @BeforeEach
    void anEmptyDirectoryIsLoaded() throws IOException {
        files.init(storageIn(directory));
        assertThat(files.load()).isNull();
    }

    @Test
    void returnsTheLatestSnapshotWithoutRereadingTheDirectory() throws IOException {
        files.write(AT, CoordinatorState.empty());

        assertThat(files.getLatestSnapshot()).isNull();
    }

    @Test
    void publishedSnapshotBecomesTheLatest() throws IOException {
        SingleFileSnapshotInfo snapshot = files.write(AT, CoordinatorState.empty());

        files.publish(snapshot);

        assertThat(files.getLatestSnapshot()).isEqualTo(snapshot);
    }

    /** Ratis moves the snapshot into the directory and then has it loaded. */
    @Test
    void snapshotFromTheLeaderBecomesTheLatestOnceLoaded() throws IOException {
        files.write(AT, CoordinatorState.empty());

        assertThat(files.load()).isEqualTo(CoordinatorState.empty());

        assertThat(files.getLatestSnapshot())
                .extracting(SingleFileSnapshotInfo::getTermIndex)
                .isEqualTo(AT);
    }

    @Test
    void restartDeletesAHalfWrittenSnapshot() throws IOException {
        files.write(AT, CoordinatorState.empty());
        Files.writeString(directory.resolve("snapshot.2_9.tmp"), "half");

        new SnapshotFiles().init(storageIn(directory));

        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("snapshot.2_7", "snapshot.2_7.md5");
    }

    static RaftStorage storageIn(Path directory) {
        return stub(
                RaftStorage.class,
                "getStorageDir",
                stub(RaftStorageDirectory.class, "getStateMachineDir", directory.toFile()));
    }

    private static <T> T stub(Class<T> type, String name, Object response) {
        Map<String, Object> responses = Map.of(name, response);
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> responses.get(method.getName())));
    }
}
