package dev.concordat.coordinator.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.zip.CRC32;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.io.ClassPathResource;

/** Flyway rejects a database whose applied migration has changed, so a released one keeps its checksum. */
class ReleasedMigrationsTest {

    @ParameterizedTest
    @CsvSource({
        "history/V1__history.sql, 20994452",
        "history/V2__labels_and_results.sql, -1672124956",
        "locks/V1__concordat_lock_token.sql, -780213222",
        "participant/V1__concordat_fence.sql, 1542634302",
        "participant-mysql/V1__concordat_fence.sql, 1539825574"
    })
    void releasedMigrationIsUnchanged(String script, int flywayChecksum) throws IOException {
        CRC32 checksum = new CRC32();

        new ClassPathResource("db/" + script)
                .getContentAsString(UTF_8)
                .lines()
                .forEach(line -> checksum.update(line.getBytes(UTF_8)));

        assertThat((int) checksum.getValue()).isEqualTo(flywayChecksum);
    }
}
