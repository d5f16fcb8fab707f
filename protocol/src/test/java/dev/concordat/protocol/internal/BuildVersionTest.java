package dev.concordat.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BuildVersionTest {

    @ParameterizedTest
    @CsvSource({
        "1.0, 0123456789012345678901234567890123456789, $Format:%H$, 1.0+01234567",
        "1.0, 0123456789012345678901234567890123456789, abcdef6789012345678901234567890123456789, 1.0+abcdef67",
        "1.0, @git.commit.id@, $Format:%H$, 1.0",
        "@project.version@, @git.commit.id@, $Format:%H$, unknown"
    })
    void appendsTheCommitIfItIsKnown(String version, String commit, String archiveCommit, String expected) {
        Properties properties = new Properties();
        properties.setProperty("version", version);
        properties.setProperty("commit", commit);
        properties.setProperty("archive-commit", archiveCommit);

        assertThat(BuildVersion.format(properties)).isEqualTo(expected);
    }
}
