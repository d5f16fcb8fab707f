package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the detection of new log segments. An undetected segment would not survive a power failure. */
class SegmentNamesTest {

    private static final FileTime LONG_AGO = FileTime.from(Instant.parse("2026-01-01T00:00:00Z"));

    @TempDir
    Path directory = Path.of("");

    private SegmentNames names = new SegmentNames(directory);

    @BeforeEach
    void scan() throws IOException {
        names = new SegmentNames(directory);
        add("log_0-9");
        add("raft-meta");
    }

    private void add(String file) throws IOException {
        Files.createFile(directory.resolve(file));
    }

    @Test
    void listsOnlySegmentFiles() throws IOException {
        assertThat(names.current()).containsExactly("log_0-9");
    }

    /** This happens within one tick of the file system's clock. */
    @Test
    void detectsASegmentAlthoughTheDirectoryTimestampIsUnchanged() throws IOException {
        names.current();
        FileTime before = Files.getLastModifiedTime(directory);

        add("log_inprogress_10");
        Files.setLastModifiedTime(directory, before);

        assertThat(names.current()).containsExactlyInAnyOrder("log_0-9", "log_inprogress_10");
    }

    @Test
    void aDirectoryThatHasNotChangedForLongIsNotRead() throws IOException {
        Files.setLastModifiedTime(directory, LONG_AGO);
        names.current();

        add("log_inprogress_10");
        Files.setLastModifiedTime(directory, LONG_AGO);
        assertThat(names.current()).containsExactly("log_0-9");

        add("log_inprogress_20");
        assertThat(names.current()).hasSize(3);
    }
}
