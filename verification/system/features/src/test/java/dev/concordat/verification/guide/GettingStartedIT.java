package dev.concordat.verification.guide;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;

/** Compares the tutorial with this build. {@code .ci/newcomer} runs its commands, its bank and its test. */
class GettingStartedIT {

    @Test
    void tutorialUsesTheTestedSpringBootVersion() {
        assertThat(Page.of("start/getting-started.md").file("pom.xml"))
                .containsIgnoringWhitespaces("<version>" + SpringBootVersion.getVersion() + "</version></parent>");
    }
}
