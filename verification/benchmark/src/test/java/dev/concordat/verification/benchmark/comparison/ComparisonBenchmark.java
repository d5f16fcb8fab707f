package dev.concordat.verification.benchmark.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.ProcessReaper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Starts the {@link Comparison} in a network namespace that has only loopback. */
class ComparisonBenchmark {

    @Test
    void measure() throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "unshare",
                "--net",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.awt.headless=true",
                "-Dstdout.encoding=UTF-8"));
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("benchmark."))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Comparison.class.getName()));
        try (ProcessReaper reaper = ProcessReaper.start(Files.createTempDirectory("concordat-comparison-"))) {
            Process comparison =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            reaper.register(comparison);
            comparison.getInputStream().transferTo(System.out);
            assertThat(comparison.waitFor())
                    .as("exit code of the comparison, which needs root, iptables, gcc and libnetfilter-queue-dev")
                    .isZero();
        }
    }
}
