package dev.concordat.verification.kit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.test.ConcordatTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;

/** Tests that the kit does not hide a removed property, which would stop the application in production. */
@Tag("slow")
class RemovedSettingsTest {

    @EnableAutoConfiguration
    static class Application {}

    @SpringBootTest(classes = Application.class, properties = "spring.main.lazy-initialization=true")
    @ConcordatTest
    static class WithCallbacks {

        @DynamicPropertySource
        static void delivery(DynamicPropertyRegistry registry) {
            registry.add("concordat.participant.delivery", () -> "callback");
        }
    }

    @Test
    void removedPropertyStopsTheContextOfATest() {
        TestContextManager manager = new TestContextManager(WithCallbacks.class);

        assertThatThrownBy(() -> manager.getTestContext().getApplicationContext())
                .rootCause()
                .hasMessageContainingAll("concordat.participant.delivery", "'callback'");
    }
}
