package dev.concordat.coordinator.cli.aot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Writes the files with the JVM options of an unpacked node. */
final class StartOptions {

    private static final String START = "start";
    private static final String DEFAULTS = "jvm-defaults";

    private StartOptions() {}

    /**
     * Writes the files into the directory.
     *
     * @param demo whether to optimise for a short run that shares its machine
     * @return the argument file for {@code java}
     */
    static Path write(Path directory, Path jar, boolean demo) throws IOException {
        List<String> options = new ArrayList<>(List.of(
                "# Options of java for a quick start: java @FILE --concordat.node-id=…",
                "-XX:AOTCache=" + quoted(directory.resolve(Unpack.CACHE)),
                // CacheCheck logs one line about a cache that does not fit.
                "-Xlog:aot=off"));
        options.addAll(demo ? forDemo() : forProduction(directory));
        options.addAll(List.of(
                "# The default with both compilers. With C1 alone it is less, and full collections make room for code.",
                "-XX:ReservedCodeCacheSize=240m",
                "--sun-misc-unsafe-memory-access=allow",
                "-jar",
                quoted(jar)));
        return Files.write(directory.resolve(START), options);
    }

    private static List<String> forDemo() {
        return List.of(
                "# C1 alone: no warm-up, but much less throughput under sustained load.", "-XX:TieredStopAtLevel=1");
    }

    /**
     * Writes the defaults to a flags file, because options in the argument file would override the user's, which come
     * first.
     */
    private static List<String> forProduction(Path directory) throws IOException {
        Path defaults = Files.write(
                directory.resolve(DEFAULTS),
                List.of(
                        "# The heap may take this share of the container's limit, or of the machine's memory.",
                        "MaxRAMPercentage=60",
                        "# Keeps that share below 32 GB, above which the AOT cache would not fit.",
                        "+UseCompressedOops"));
        return List.of(
                "# The heap size. Options before the @, and those in JAVA_TOOL_OPTIONS, take precedence.",
                "-XX:Flags=" + quoted(defaults));
    }

    private static String quoted(Path path) {
        return '"' + path.toString().replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
