package dev.concordat.model;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tlc2.TLC;

/** Runs the TLC model checker. Each run gets its own process, because TLC keeps its state in static fields. */
final class Tlc {

    static final Path SPEC = Path.of(System.getProperty("basedir", "."));
    static final String MODULE = "Concordat.tla";
    private static final Path RUNS = Path.of(System.getProperty("basedir", "."), "target", "spec");

    private Tlc() {}

    /**
     * Runs the configuration to completion or to the first violation. Its files remain in target/spec.
     *
     * @param counts whether to count how often each action is taken
     */
    static SearchResult check(Configuration configuration, boolean counts) throws IOException, InterruptedException {
        String output = run(configuration.name(), MODULE, configuration.text(), configuration.isShort(), counts);
        return SearchResult.of(output, only(configuration));
    }

    /** Runs a module with the text of a configuration, and returns TLC's output. */
    static String run(String name, String module, String configuration, boolean isShort, boolean counts)
            throws IOException, InterruptedException {
        Path directory = RUNS.resolve(name).toAbsolutePath();
        Files.createDirectories(directory);
        Files.copy(SPEC.resolve(module), directory.resolve(module), StandardCopyOption.REPLACE_EXISTING);
        Files.writeString(directory.resolve(configurationOf(module)), configuration);
        Path output = directory.resolve("output.txt");
        Process process = new ProcessBuilder(command(module, isShort, counts))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            if (!process.waitFor(4, TimeUnit.HOURS)) {
                throw new IllegalStateException("TLC does not end: " + output);
            }
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }

    private static String configurationOf(String module) {
        return module.replace(".tla", ".cfg");
    }

    private static List<String> command(String module, boolean isShort, boolean counts) {
        // Low priority, because tests of other modules run concurrently and have timeouts.
        List<String> command = new ArrayList<>(List.of(
                "nice",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-Xmx1g",
                // Class loading dominates the time of most runs.
                "-XX:+AutoCreateSharedArchive",
                "-XX:SharedArchiveFile=" + RUNS.resolve("tlc.jsa").toAbsolutePath()));
        if (isShort) {
            command.add("-XX:TieredStopAtLevel=1");
        }
        command.addAll(List.of("-cp", jar(), TLC.class.getName(), "-workers", "1", "-fp", "0", "-metadir", "states"));
        // Check liveness once on the complete state graph, not also on partial graphs.
        command.addAll(List.of("-lncheck", "final"));
        if (counts) {
            command.addAll(List.of("-coverage", "60"));
        }
        command.addAll(List.of("-cleanup", "-config", configurationOf(module), module));
        return command;
    }

    private static String jar() {
        try {
            return Path.of(TLC.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static @Nullable Property only(Configuration configuration) {
        return configuration.properties().size() == 1
                ? configuration.properties().iterator().next()
                : null;
    }
}
