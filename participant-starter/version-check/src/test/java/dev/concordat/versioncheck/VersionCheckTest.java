package dev.concordat.versioncheck;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.core.io.DefaultResourceLoader;

class VersionCheckTest {

    @ParameterizedTest
    @CsvSource({
        "concordat-spring-boot-starter, concordat-outbox",
        "concordat-spring-boot3-starter, concordat-test",
        "concordat-outbox, concordat-participant-core",
        "concordat-test, concordat-spring-boot-starter"
    })
    void mixedVersionsStopTheStart(String newer, String older, @TempDir Path classes) throws IOException {
        describe(classes, newer, "0.5.0");
        describe(classes, older, "0.1.0-SNAPSHOT");

        assertThatThrownBy(() -> start(classes))
                .hasMessageContainingAll(
                        "0.5.0 of [" + newer, "0.1.0-SNAPSHOT of [" + older, "dev.concordat:concordat-bom");
    }

    @Test
    void equalVersionsStart(@TempDir Path classes) throws IOException {
        describe(classes, "concordat-spring-boot-starter", "0.5.0");
        describe(classes, "concordat-outbox", "0.5.0");

        assertThatNoException().isThrownBy(() -> start(classes));
    }

    @Test
    void classesWithoutDescriptorsStart(@TempDir Path classes) {
        assertThatNoException().isThrownBy(() -> start(classes));
    }

    private static void describe(Path classes, String artifact, String version) throws IOException {
        Path directory = Files.createDirectories(classes.resolve("META-INF/maven/dev.concordat/" + artifact));
        Files.writeString(directory.resolve("pom.properties"), "version=" + version);
    }

    private static void start(Path classes) throws IOException {
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()}, VersionCheckTest.class.getClassLoader())) {
            new SpringApplication(new DefaultResourceLoader(loader), Object.class)
                    .run()
                    .close();
        }
    }
}
