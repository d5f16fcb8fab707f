package dev.concordat.participant.internal.spring.startup;

import static dev.concordat.participant.internal.spring.startup.SupportedBoot.BOOT_3_STARTER;
import static dev.concordat.participant.internal.spring.startup.SupportedBoot.BOOT_4_STARTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;

class SupportedBootTest {

    @ParameterizedTest
    @CsvSource({
        "3.5.16," + BOOT_3_STARTER,
        "4.0.0-RC1," + BOOT_4_STARTER,
        "4.1.1," + BOOT_4_STARTER,
        "4.2.0," + BOOT_4_STARTER,
        "null," + BOOT_4_STARTER
    })
    void acceptsTheMatchingStarter(String boot, String starter) {
        assertThatNoException().isThrownBy(() -> SupportedBoot.check(boot, List.of(starter)));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void warnsOnlyAboutUntestedVersions(CapturedOutput output) {
        SupportedBoot.check("4.2.0", List.of(BOOT_4_STARTER));
        SupportedBoot.check("4.3.0", List.of(BOOT_4_STARTER));

        assertThat(output).contains("version=4.3.0").doesNotContain("version=4.2.0");
    }

    @Test
    void namesTheRightStarter() {
        assertThatThrownBy(() -> SupportedBoot.check("3.5.16", List.of(BOOT_4_STARTER)))
                .hasMessage("Spring Boot 3.5.16 needs dev.concordat:concordat-spring-boot3-starter instead of"
                        + " concordat-spring-boot-starter.");
        assertThatThrownBy(() -> SupportedBoot.check("4.0.1", List.of()))
                .hasMessage("Spring Boot 4.0.1 needs dev.concordat:concordat-spring-boot-starter.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.7.18", "3.4.13", "5.0.0"})
    void rejectsUnsupportedVersions(String boot) {
        assertThatThrownBy(() -> SupportedBoot.check(boot, List.of(BOOT_3_STARTER)))
                .hasMessageContainingAll("does not support Spring Boot " + boot, BOOT_3_STARTER, BOOT_4_STARTER);
    }

    @Test
    void secondStarterStopsTheStartUnlessConcordatIsDisabled(@TempDir Path jar) throws IOException {
        Files.createFile(
                Files.createDirectories(jar.resolve("META-INF/concordat")).resolve(BOOT_3_STARTER));
        try (URLClassLoader both =
                new URLClassLoader(new URL[] {jar.toUri().toURL()}, getClass().getClassLoader())) {
            assertThatThrownBy(() -> start(both))
                    .hasMessageEndingWith(
                            "needs dev.concordat:" + BOOT_4_STARTER + " instead of " + BOOT_3_STARTER + ".");
            try (ConfigurableApplicationContext disabled = start(both, "--concordat.enabled=false")) {
                assertThat(disabled.isRunning()).isTrue();
            }
        }
    }

    private static ConfigurableApplicationContext start(ClassLoader classes, String... arguments) {
        return new SpringApplicationBuilder(new DefaultResourceLoader(classes), Object.class)
                .web(WebApplicationType.NONE)
                .run(arguments);
    }
}
