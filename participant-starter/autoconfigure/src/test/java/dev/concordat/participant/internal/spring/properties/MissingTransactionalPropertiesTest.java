package dev.concordat.participant.internal.spring.properties;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.springframework.mock.env.MockEnvironment;

class MissingTransactionalPropertiesTest {

    @Test
    void unknownModeStopsTheStart() {
        MockEnvironment environment =
                new MockEnvironment().withProperty("concordat.participant.missing-transactional", "refuse");

        assertThatThrownBy(() -> MissingTransactionalProperties.read(environment))
                .hasStackTraceContaining("missing-transactional");
    }
}
