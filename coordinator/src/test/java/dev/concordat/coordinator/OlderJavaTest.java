package dev.concordat.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OlderJavaTest {

    @TempDir
    private Path place;

    private void java(String directory, String version) throws IOException {
        Path home = place.resolve(directory);
        Files.createDirectories(home.resolve("bin"));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        assertThat(Files.createFile(home.resolve("bin/java")).toFile().setExecutable(true))
                .isTrue();
    }

    @Test
    void namesAnInstalledNewerJavaAndTheCommandToUseIt() throws IOException {
        java("a-21", "21.0.4");
        java("b-26", "26");
        java("c.jdk/Contents/Home", "25.0.3");

        assertThat(OlderJava.errorMessage(17, List.of(place.resolve("absent"), place)))
                .contains("this is Java 17")
                .contains("export PATH=" + place + "/c.jdk/Contents/Home/bin:$PATH");
    }

    @Test
    void explainsWhereToGetJavaIfNoNewerOneIsInstalled() {
        assertThat(OlderJava.errorMessage(21, List.of(place))).contains("this is Java 21", "adoptium");
    }
}
