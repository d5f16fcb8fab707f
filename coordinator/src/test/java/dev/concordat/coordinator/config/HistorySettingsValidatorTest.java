package dev.concordat.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HistorySettingsValidatorTest {

    private static final Path DATA = Path.of("data");

    private static ConcordatProperties.History history(@Nullable String url, Duration keep) {
        return new ConcordatProperties.History(url, "ann", "secret", keep);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:postgresql://db.example.com:5432/history",
                "jdbc:postgresql://a:5432,b:5433/history?targetServerType=primary",
                "jdbc:postgresql://[::1]/history",
                "jdbc:postgresql:history"
            })
    void acceptsPostgreSqlUrls(String url) {
        assertThat(HistorySettingsValidator.check("c", history(url, Duration.ofDays(1)), null, DATA)
                        .url())
                .isEqualTo(url);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "postgres://db/history", "jdbc:mysql://db/history", "jdbc:postgresql://ann:secret@db/history"
            })
    void otherUrlsFailStartupAndAreNotEchoed(String url) {
        assertThatThrownBy(() -> HistorySettingsValidator.check("c", history(url, Duration.ofDays(1)), null, DATA))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("concordat.history.url")
                .hasMessageNotContaining("secret");
    }

    @Test
    void passwordFollowsItsFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("password"), " fir st\r\n");
        var history = new ConcordatProperties.History("jdbc:postgresql:history", "ann", null, Duration.ofDays(1));
        var password = HistorySettingsValidator.check("c", history, file.toString(), DATA)
                .password();
        assertThat(password.get()).isEqualTo(" fir st");

        Files.writeString(file, "second");

        await().atMost(Duration.ofSeconds(60)).until(() -> "second".equals(password.get()));
    }

    @ParameterizedTest
    @CsvSource({
        "jdbc:postgresql:history,                 ann, secret, secret",
        "jdbc:postgresql:history?password=secret, ann,       , secret",
        "jdbc:postgresql:history,                    ,       , secret",
        "jdbc:postgresql:history,                 ann,       , ''",
        "jdbc:postgresql:history,                 ann,       , 'secret\nsecret'"
    })
    void rejectsAPasswordFileThatWouldNotTakeEffect(
            String url, @Nullable String user, @Nullable String password, String content, @TempDir Path directory)
            throws IOException {
        String file = Files.writeString(directory.resolve("password"), content).toString();
        var history = new ConcordatProperties.History(url, user, password, Duration.ofDays(1));

        assertThatThrownBy(() -> HistorySettingsValidator.check("c", history, file, DATA))
                .hasMessageStartingWith("concordat.history.password-file:")
                .hasMessageNotContaining("secret");
    }

    @Test
    void rejectsANonPositiveOrExcessiveRetention() {
        for (Duration keep : new Duration[] {Duration.ZERO, Duration.ofDays(-1), Duration.ofDays(4_000)}) {
            assertThatThrownBy(() -> HistorySettingsValidator.check(
                            "c", history("jdbc:postgresql://db/history", keep), null, DATA))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining("concordat.history.keep");
        }
    }
}
