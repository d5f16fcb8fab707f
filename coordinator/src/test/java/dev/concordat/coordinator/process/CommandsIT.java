package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.Main;
import dev.concordat.protocol.internal.BuildVersion;
import dev.concordat.verification.support.ClosedPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the commands of the packaged jar as a user types them. */
class CommandsIT {

    private static final Path JAR = Path.of("target", "concordat-coordinator.jar");

    private static final int FORMAT_AT = 6;
    private static final int FORMAT_OF_JAVA_17 = 61;

    /** The exit code, and the combined standard output and error. */
    private record CommandResult(int code, String output) {}

    private static CommandResult run(String... words) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-jar", JAR.toString()));
        line.addAll(List.of(words));
        Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return new CommandResult(process.exitValue(), output);
    }

    @Test
    void jarListsItsCommands() throws IOException, InterruptedException {
        CommandResult help = run("help");

        assertThat(help.code()).isZero();
        assertThat(help.output())
                .startsWith("Usage: java -jar concordat-coordinator.jar")
                .contains("  status ", "  audit ");
    }

    @Test
    void versionOptionPrintsTheVersionAndStartsNoNode() throws IOException, InterruptedException {
        CommandResult version = run("--server.port=0", "--version");

        assertThat(version.code()).isZero();
        assertThat(version.output()).isEqualToIgnoringNewLines("Concordat coordinator " + BuildVersion.current());
    }

    @Test
    @Tag("slow")
    void reportsAnErrorInOneLine() throws IOException, InterruptedException {
        assertThat(run("statsu"))
                .satisfies(commandResult -> assertThat(commandResult.code()).isEqualTo(1))
                .satisfies(commandResult -> assertThat(commandResult.output().lines())
                        .singleElement()
                        .asString()
                        .contains("status"));
        assertThat(run("show", "01JA5BAAADCB4BQSC8YDAK6QDA", "--coordinator=" + ClosedPort.URL))
                .satisfies(commandResult -> assertThat(commandResult.code()).isEqualTo(1))
                .satisfies(commandResult -> assertThat(commandResult.output().lines())
                        .singleElement()
                        .asString()
                        .startsWith("show: No coordinator answers"));
    }

    /** Virtual threads can deadlock in the loader of nested jars. */
    @Test
    void jarStartsWithoutNestedJars() throws IOException {
        try (JarFile jar = new JarFile(JAR.toFile())) {
            assertThat(jar.stream().map(JarEntry::getName)).noneMatch(name -> name.endsWith(".jar"));
            assertThat(jar.getManifest().getMainAttributes().getValue("Main-Class"))
                    .isEqualTo(Main.class.getName());
            assertThat(jar.isMultiRelease()).isTrue();
        }
    }

    @Test
    void jarHasOurReplacementsOfRatisClasses() throws IOException {
        Path classes = JAR.resolveSibling("classes");
        try (JarFile jar = new JarFile(JAR.toFile());
                Stream<Path> files = Files.walk(classes.resolve("org"))) {
            assertThat(files.filter(Files::isRegularFile))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(jar.getInputStream(
                                    jar.getEntry(classes.relativize(file).toString())))
                            .hasBinaryContent(Files.readAllBytes(file)));
        }
    }

    /** This lets an older JVM report which Java version is required. */
    @Test
    void olderJavaCanLoadTheJarsEntryPoint() throws IOException {
        try (JarFile jar = new JarFile(JAR.toFile())) {
            for (String name : List.of("Main", "OlderJava")) {
                String entry = "dev/concordat/coordinator/" + name + ".class";
                try (DataInputStream file = new DataInputStream(jar.getInputStream(jar.getEntry(entry)))) {
                    file.skipNBytes(FORMAT_AT);
                    assertThat(file.readUnsignedShort()).as(name).isEqualTo(FORMAT_OF_JAVA_17);
                }
            }
        }
    }
}
