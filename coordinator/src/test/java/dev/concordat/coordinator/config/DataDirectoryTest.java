package dev.concordat.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {

    @TempDir
    private Path parent;

    @Test
    void directoryIsCreatedAndLockedUntilClosed() throws IOException {
        Path path = parent.resolve("a/b");
        try (DataDirectory held = DataDirectory.acquire(path)) {
            assertThat(held.path()).isDirectory();
            assertThat(mode(path)).isEqualTo("rwx------");
            assertThatThrownBy(() -> DataDirectory.acquire(path))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining("concordat.data-dir")
                    .hasMessageContaining("in use by another process");
        }
        DataDirectory.acquire(path).close();
    }

    @Test
    void rejectsAFileInPlaceOfTheDirectory() throws IOException {
        Path file = Files.createFile(parent.resolve("file"));
        assertThatThrownBy(() -> DataDirectory.acquire(file.resolve("below")))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("cannot be created or written");
    }

    @Test
    void existingDirectoryAndTheNodesFilesAreRestrictedToTheirOwner() throws IOException {
        Path current = withMode(Files.createDirectories(parent.resolve("raft/current")), "rwxr-xr-x");
        Path segment = withMode(Files.createFile(current.resolve("log_0-1")), "rw-r--r--");
        Path foreign = withMode(Files.createFile(parent.resolve("notes")), "rw-r--r--");
        Files.createSymbolicLink(current.resolve("link"), foreign);

        DataPermissions.restrict(withMode(parent, "rwxr-xr-x"));

        assertThat(Stream.of(parent, current, segment, foreign).map(DataDirectoryTest::mode))
                .containsExactly("rwx------", "rwx------", "rw-------", "rw-r--r--");
    }

    /** The sticky bit stands in for another owner, which only root could set up. */
    @Test
    void volumeOfAGroupKeepsItsModeAndTheGroupsAccess() throws IOException {
        Path raft = withMode(Files.createDirectory(parent.resolve("raft")), "rwxrwxr-x");
        Files.setAttribute(parent, "unix:mode", Integer.parseInt("3777", 8));

        DataPermissions.restrict(parent);

        assertThat(Stream.of(parent, raft).map(DataDirectoryTest::mode)).containsExactly("rwxrwxrwx", "rwxrwx---");
    }

    @Test
    void fileSystemWithoutModesIsUsedAsItIs() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(parent.resolve("a.zip"), Map.of("create", "true"))) {
            Path directory = zip.getPath("/data");

            DataPermissions.create(directory);
            DataPermissions.restrict(directory);

            assertThat(directory).isDirectory();
        }
    }

    private static Path withMode(Path file, String mode) throws IOException {
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    private static String mode(Path file) {
        try {
            return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
