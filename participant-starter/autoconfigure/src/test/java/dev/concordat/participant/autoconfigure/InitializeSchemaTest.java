package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class InitializeSchemaTest {
    private static boolean createsSchema(Map<String, String> settings) {
        return new Binder(new MapConfigurationPropertySource(settings))
                .bindOrCreate("concordat", ConcordatProperties.class)
                .participant()
                .createsSchema();
    }

    @Test
    void createsTheFenceUnlessThePropertySwitchesThatOff() {
        assertThat(createsSchema(Map.of())).isTrue();
        assertThat(createsSchema(Map.of("concordat.participant.initialize-schema", "never")))
                .isFalse();
    }
}
