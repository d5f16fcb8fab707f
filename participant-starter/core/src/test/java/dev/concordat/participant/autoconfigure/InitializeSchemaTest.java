package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.sql.init.DatabaseInitializationMode;

class InitializeSchemaTest {
    private static DatabaseInitializationMode mode(Map<String, String> settings) {
        return new Binder(new MapConfigurationPropertySource(settings))
                .bindOrCreate("concordat", ConcordatProperties.class)
                .participant()
                .effectiveInitializationMode();
    }

    @Test
    void createsTheFenceUnlessEitherPropertySwitchesThatOff() {
        assertThat(mode(Map.of())).isEqualTo(DatabaseInitializationMode.ALWAYS);
        assertThat(mode(Map.of("concordat.participant.initialize-schema", "never")))
                .isEqualTo(DatabaseInitializationMode.NEVER);
        assertThat(mode(Map.of("concordat.participant.migrate", "false"))).isEqualTo(DatabaseInitializationMode.NEVER);
    }
}
