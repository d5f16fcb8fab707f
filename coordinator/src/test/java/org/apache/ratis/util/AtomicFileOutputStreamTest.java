package org.apache.ratis.util;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedWriter;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileOutputStreamTest {

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private final List<String> reported = new ArrayList<>();

    @BeforeEach
    void listen() {
        AtomicFileOutputStream.onFailure(
                directory, (file, failure) -> reported.add(file.getFileName() + ": " + failure));
    }

    @AfterEach
    void forget() {
        AtomicFileOutputStream.onFailure(directory, (file, failure) -> {});
    }

    @Test
    void aFileIsReplacedWhenTheStreamIsClosed() throws IOException {
        Path file = Files.writeString(directory.resolve("raft-meta"), "old");

        try (AtomicFileOutputStream out = new AtomicFileOutputStream(file.toFile())) {
            out.write("new".getBytes(StandardCharsets.UTF_8));
            assertThat(file).hasContent("old");
        }

        assertThat(file).hasContent("new");
        assertThat(reported).isEmpty();
    }

    @Test
    void overlappingStreamsEachReplaceTheWholeFile() throws IOException {
        Path file = directory.resolve("raft-meta.conf");

        try (AtomicFileOutputStream first = new AtomicFileOutputStream(file.toFile())) {
            first.write("first".getBytes(StandardCharsets.UTF_8));
            try (AtomicFileOutputStream second = new AtomicFileOutputStream(file.toFile())) {
                second.write("the second".getBytes(StandardCharsets.UTF_8));
            }
            assertThat(file).hasContent("the second");
        }

        assertThat(file).hasContent("first");
        assertThat(directory).isDirectoryNotContaining("glob:**.tmp");
        assertThat(reported).isEmpty();
    }

    @Test
    void failedWriteKeepsTheOldFileAndIsReported() throws IOException {
        Path file = Files.writeString(directory.resolve("raft-meta"), "old");

        // Ratis writes its metadata this way: the writers close the stream even after a failed write.
        assertThatThrownBy(() -> {
                    try (BufferedWriter out =
                            new BufferedWriter(new OutputStreamWriter(full(file.toFile()), StandardCharsets.UTF_8))) {
                        out.write("new");
                    }
                })
                .hasMessageContaining("No space left on device");

        assertThat(file).hasContent("old");
        assertThat(directory).isDirectoryNotContaining("glob:**.tmp");
        assertThat(reported).singleElement().asString().startsWith("raft-meta: ");
    }

    @Test
    void failureToOpenTheFileIsReported() {
        File missing = directory.resolve("raft-meta").toFile();
        File temporary = directory.resolve("missing/raft-meta.tmp").toFile();

        assertThatThrownBy(() -> new AtomicFileOutputStream(missing, temporary)).isInstanceOf(IOException.class);

        assertThat(reported).singleElement().asString().startsWith("raft-meta: ");
    }

    private static AtomicFileOutputStream full(File target) throws IOException {
        File temporary = AtomicFileOutputStream.getTemporaryFile(target);
        FileOutputStream fullDisk = new FileOutputStream(temporary) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                throw new IOException("No space left on device");
            }
        };
        return new AtomicFileOutputStream(fullDisk, target, temporary);
    }
}
