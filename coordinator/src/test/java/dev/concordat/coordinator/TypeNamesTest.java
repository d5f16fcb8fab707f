package dev.concordat.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a simple name identifies one top-level type in each module of the repository. */
class TypeNamesTest {
    static Stream<Path> sourceDirectories() {
        return modules(new File(".."))
                .map(module -> module.toPath().resolve("src"))
                .filter(Files::isDirectory);
    }

    private static Stream<File> modules(File parent) {
        return Stream.of(Objects.requireNonNull(parent.listFiles(child -> new File(child, "pom.xml").exists())))
                .flatMap(module -> Stream.concat(Stream.of(module), modules(module)));
    }

    @ParameterizedTest
    @MethodSource("sourceDirectories")
    void noTwoTypesOfAModuleShareAName(Path sources) throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            assertThat(files.map(file -> file.getFileName().toString()).filter(name -> name.matches("[A-Z].*\\.java")))
                    .doesNotHaveDuplicates();
        }
    }
}
