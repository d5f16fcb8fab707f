package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The unpacked archive of what a release has stored and reported, as {@code verification/write-stored-data} writes it.
 *
 * @param transactions the ids by name, such as {@code snapshot/active}. Each kind exists in the snapshot and in the log.
 * @param responses the bodies that the release returned, by path
 */
record ReleasedData(
        Instant stoppedAt, long snapshotIndex, Map<String, String> transactions, Map<String, JsonNode> responses) {

    static ReleasedData unpack(String release, Path directory) throws IOException {
        InputStream archive = ReleasedData.class.getResourceAsStream("/released/" + release + ".zip");
        assertThat(archive)
                .as("the stored data of release %s; add it with verification/write-stored-data", release)
                .isNotNull();
        try (ZipInputStream files = new ZipInputStream(archive)) {
            for (ZipEntry entry = files.getNextEntry(); entry != null; entry = files.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(Objects.requireNonNull(file.getParent()));
                Files.copy(files, file);
            }
        }
        return JsonMapper.shared().readValue(directory.resolve("reported.json"), ReleasedData.class);
    }

    /** Returns the ids of the transactions of these kinds, as far as the release could store them. */
    List<String> idsOf(String... kinds) {
        return transactions.entrySet().stream()
                .filter(named -> List.of(kinds).contains(named.getKey().split("/", 2)[1]))
                .map(Map.Entry::getValue)
                .toList();
    }
}
