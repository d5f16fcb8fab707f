package dev.concordat.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistorySettingsValidatorTest {

    private static final java.nio.file.Path DATA = java.nio.file.Path.of("data");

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
        assertThat(HistorySettingsValidator.check("c", history(url, Duration.ofDays(1)), DATA)
                        .url())
                .isEqualTo(url);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "postgres://db/history", "jdbc:mysql://db/history", "jdbc:postgresql://ann:secret@db/history"
            })
    void otherUrlsFailStartupAndAreNotEchoed(String url) {
        assertThatThrownBy(() -> HistorySettingsValidator.check("c", history(url, Duration.ofDays(1)), DATA))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("concordat.history.url")
                .hasMessageNotContaining("secret");
    }

    @Test
    void rejectsANonPositiveOrExcessiveRetention() {
        for (Duration keep : new Duration[] {Duration.ZERO, Duration.ofDays(-1), Duration.ofDays(4_000)}) {
            assertThatThrownBy(() ->
                            HistorySettingsValidator.check("c", history("jdbc:postgresql://db/history", keep), DATA))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining("concordat.history.keep");
        }
    }
}
