package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Caches the file names of the log's segments, which are needed at every flush. Not thread-safe. */
final class SegmentNames {

    private static final String SEGMENT = "log_";

    /** On any file system, directory changes further apart than this have different modification times. */
    private static final Duration MTIME_RESOLUTION = Duration.ofSeconds(2);

    private final Path directory;
    private Set<String> names = Set.of();

    /**
     * The directory's modification time when the names were read, or null if a later change could have the same time.
     */
    private @Nullable FileTime asOf;

    SegmentNames(Path directory) {
        this.directory = directory;
    }

    /** Returns the current names. Lists the directory only if it has changed. */
    Set<String> current() throws IOException {
        FileTime modifiedAt = Files.getLastModifiedTime(directory);
        if (!modifiedAt.equals(asOf)) {
            boolean stable =
                    Duration.between(modifiedAt.toInstant(), Instant.now()).compareTo(MTIME_RESOLUTION) > 0;
            names = list();
            asOf = stable ? modifiedAt : null;
        }
        return names;
    }

    private Set<String> list() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.startsWith(SEGMENT))
                    .collect(Collectors.toUnmodifiableSet());
        }
    }
}
