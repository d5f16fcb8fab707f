package dev.concordat.coordinator.cli.aot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the start options against a real JVM. {@code -XX:MaxRAM} simulates a container's memory limit. */
@SuppressWarnings("NullAway.Init") // set before each test
class StartOptionsTest {

    private static final long GIB = 1L << 30;

    private Path directory;
    private Path jar;

    @BeforeEach
    void createJar(@TempDir Path temporary) throws IOException {
        directory = Files.createDirectory(temporary.resolve("with blank"));
        jar = directory.resolve("empty.jar");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }

    @Test
    void productionKeepsC2AndSizesTheHeapFromTheLimit() throws Exception {
        String flags = flags(false, "-XX:MaxRAM=1g");

        assertThat(value(flags, "TieredStopAtLevel")).isEqualTo("4");
        assertThat(Long.parseLong(value(flags, "MaxHeapSize"))).isCloseTo(GIB * 6 / 10, withinPercentage(1));
    }

    @Test
    void theUsersHeapOptionTakesPrecedence() throws Exception {
        String flags = flags(false, "-XX:MaxRAM=1g", "-XX:MaxRAMPercentage=75");

        assertThat(Long.parseLong(value(flags, "MaxHeapSize"))).isCloseTo(GIB * 3 / 4, withinPercentage(1));
    }

    @Test
    void aLargeMachineKeepsTheCompressedPointersOfTheCache() throws Exception {
        assertThat(value(flags(false, "-XX:MaxRAM=128g", "-Xms8m"), "UseCompressedOops"))
                .isEqualTo("true");
    }

    @Test
    void aDemoUsesC1Alone() throws Exception {
        assertThat(value(flags(true), "TieredStopAtLevel")).isEqualTo("1");
    }

    /** Returns the flags that the JVM prints before it exits because the jar has no main class. */
    private String flags(boolean demo, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(Unpack.java(), "-XX:+PrintFlagsFinal"));
        command.addAll(List.of(options));
        command.add("@" + StartOptions.write(directory, jar, demo));
        Path output = directory.resolve("output");
        ProcessBuilder java =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        java.environment().clear();
        Process process = java.start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }

    private static String value(String flags, String name) {
        Matcher line = Pattern.compile(" " + name + " += (\\S+)").matcher(flags);
        assertThat(line.find()).as(flags).isTrue();
        return line.group(1);
    }
}
