package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.spring.startup.StarterSettings;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;

/** Starts a whole service with properties of 0.11.0. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class RemovedSettingsIT {

    @AutoClose
    private final StubCoordinator coordinator = new StubCoordinator();

    @ParameterizedTest
    @CsvSource({"migrate, false, false", "migrate, false, true", "undeclared-session-settings, warn, true"})
    void startStopsBeforeAnyTableOrRequest(String name, String value, boolean lazy) {
        Database database = PostgresServer.shared().createDatabase();

        assertThatThrownBy(() -> RunningNotes.start(
                        database,
                        "app",
                        coordinator,
                        "concordat.participant." + name + "=" + value,
                        "spring.main.lazy-initialization=" + lazy))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(name);

        assertThat(new JdbcTemplate(JdbcFixture.dataSource(database))
                        .queryForList("select tablename from pg_tables where tablename like 'concordat%'"))
                .isEmpty();
        assertThat(coordinator.requests()).isEmpty();
    }

    @Test
    void serviceWithTheLastSetOfDefaultsStartsWithoutAWarning(CapturedOutput output) {
        Logger logger = (Logger) LoggerFactory.getLogger(StarterSettings.class);
        try {
            RunningNotes.start(
                            "app",
                            coordinator,
                            "concordat.defaults=2027-3",
                            "logging.level." + logger.getName() + "=info")
                    .close();
        } finally {
            logger.setLevel(null);
        }

        assertThat(output).containsOnlyOnce("properties=concordat.defaults").doesNotContain("needs attention");
    }
}
