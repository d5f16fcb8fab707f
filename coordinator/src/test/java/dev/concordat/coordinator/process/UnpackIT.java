package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code unpack} command, and a node started according to its instructions. In CI, {@code .ci/images} unpacks the jar and starts a node from the result. */
@Tag("slow")
class UnpackIT {

    private static final Path JAR = Path.of("target", "concordat-coordinator.jar");
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    @TempDir
    private Path directory;

    private Process run(Path output, String... words) throws IOException {
        return new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    @Test
    @Tag("campaign")
    void nodeStartsWithTheAotCache() throws IOException, InterruptedException {
        Path unpacked = directory.resolve("unpacked");
        Path ofVolume = Files.createDirectories(unpacked.resolve("lost+found"));
        Path output = directory.resolve("said");
        Process unpack = run(output, JAVA, "-jar", JAR.toString(), "unpack", "--to=" + unpacked);
        assertThat(unpack.waitFor(5, TimeUnit.MINUTES)).isTrue();
        assertThat(output).content().contains("java @" + unpacked.resolve("start"));
        assertThat(Files.size(unpacked.resolve("coordinator.aot"))).isPositive();
        assertThat(ofVolume).isDirectory();
        assertThat(unpacked.resolve("start")).content().contains("-XX:Flags=").doesNotContain("TieredStopAtLevel");

        assertThat(linesOfStart(unpacked))
                .noneMatch(line -> line.contains("coordinator.aot"))
                .noneMatch(line -> line.contains("CodeCache GC Threshold"));

        // Simulates an update of only the jar.
        Files.setLastModifiedTime(
                unpacked.resolve("concordat-coordinator.jar"), FileTime.from(Instant.EPOCH.plusSeconds(1)));
        assertThat(linesOfStart(unpacked)).satisfies(UnpackIT::assertOneUnusedCacheWarning);

        Files.writeString(unpacked.resolve("coordinator.aot"), "of another Java");
        assertThat(linesOfStart(unpacked)).satisfies(UnpackIT::assertOneUnusedCacheWarning);
    }

    private static void assertOneUnusedCacheWarning(List<? extends String> lines) {
        assertThat(lines)
                .filteredOn(line -> line.contains("aot"))
                .singleElement(InstanceOfAssertFactories.STRING)
                .contains("was made by another Java or for another jar");
    }

    /** Returns the lines that a node prints until it is ready. */
    private List<String> linesOfStart(Path unpacked) throws IOException, InterruptedException {
        Path log = directory.resolve("log");
        int port = Ports.free();
        Process node = run(
                log,
                JAVA,
                "-Xlog:gc",
                "@" + unpacked.resolve("start"),
                "--server.port=" + port,
                "--concordat.raft.address=127.0.0.1:" + Ports.free(),
                "--concordat.data-dir=" + directory.resolve("data"));
        try {
            URI listening = URI.create("http://127.0.0.1:" + port + "/actuator/health/readiness");
            Awaitility.await().atMost(Duration.ofMinutes(2)).ignoreExceptions().until(() -> {
                assertThat(node.isAlive()).isTrue();
                try (var response = listening.toURL().openStream()) {
                    return response.readAllBytes().length > 0;
                }
            });
        } finally {
            node.destroyForcibly().waitFor();
        }
        return Files.readAllLines(log);
    }

    /** The first command is killed before it can stop its node; the second shuts down gracefully. */
    @Test
    @Tag("campaign")
    void nextCommandStopsTheNodeLeftByAKilledOne() throws IOException, InterruptedException {
        Path unpacked = directory.resolve("unpacked");
        ProcessHandle left = trainingRun(unpacked, Process::destroyForcibly);
        assertThat(left.isAlive()).isTrue();

        ProcessHandle next = trainingRun(unpacked, Process::destroy);

        assertThat(left.isAlive()).isFalse();
        Awaitility.await().until(() -> !next.isAlive());
    }

    /** Ends the command during its training run and returns the command's node process. */
    private ProcessHandle trainingRun(Path unpacked, Consumer<Process> end) throws IOException, InterruptedException {
        Path output = directory.resolve("said");
        Process unpack = run(output, JAVA, "-jar", JAR.toString(), "unpack", "--to=" + unpacked);
        Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> {
            assertThat(unpack.isAlive()).as(Files.readString(output)).isTrue();
            return Files.readString(output).contains("2 of 3");
        });
        ProcessHandle node = unpack.children().findAny().orElseThrow();
        end.accept(unpack);
        unpack.waitFor();
        return node;
    }

    @Test
    void refusesToUnpackIntoANonEmptyDirectory() throws IOException, InterruptedException {
        Path output = directory.resolve("said");
        Process unpack = run(output, JAVA, "-jar", JAR.toString(), "unpack", "--to=" + directory);

        assertThat(unpack.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(unpack.exitValue()).isEqualTo(1);
        assertThat(Files.readAllLines(output))
                .singleElement(InstanceOfAssertFactories.STRING)
                .contains("not empty");
    }
}
