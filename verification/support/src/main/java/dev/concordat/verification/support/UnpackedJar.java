package dev.concordat.verification.support;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * An executable jar of Spring Boot, mostly the coordinator's, laid out so that a start takes half of the CPU time: unpacked, and
 * with what Java learnt before (its ahead-of-time cache). Tests start dozens of processes, and most of what they compute is
 * starts.
 *
 * @param jar to be named after {@code -jar}
 * @param options of the JVM that belong to it
 */
public record UnpackedJar(Path jar, List<String> options) {

    /** Set by the build for integration tests; without it, everything starts the jar as it is shipped. */
    private static final String WANTED = "quick.start";

    /** For many JVMs on a small machine; not for measuring. A cache is for the same collector and compilers. */
    public static final List<String> SMALL =
            List.of("-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=240m", "-XX:+UseSerialGC", "-Xmx256m");

    private static final String QUIET = "-Xlog:aot=off";

    /** What is compiled meanwhile will be compiled at once later: that is what is called 10 times then, and not 200 times. */
    private static final String CALLED_OFTEN = "-XX:CompileThresholdScaling=0.05";

    private static final String OF_A_START = "start.aot";
    private static final long LIMIT_MINUTES = 5;

    public UnpackedJar {
        options = List.copyOf(options);
    }

    /** Whether jars are to be laid out at all. */
    public static boolean isWanted() {
        return Boolean.getBoolean(WANTED);
    }

    /**
     * The coordinator's jar, with what Java learnt from a start of it. Made by the first who asks, beside the jar, once for each
     * build of it; others wait, in other JVMs too.
     *
     * @throws IllegalStateException if the jar cannot be unpacked, or does not start; the message has what it said
     */
    public static UnpackedJar of(Path jar) {
        if (!isWanted()) {
            return new UnpackedJar(jar, List.of());
        }
        UnpackedJar unpacked = unpacked(jar);
        try {
            OneAtATime.run(unpacked.beside("lock"), () -> {
                if (!unpacked.hasLearnt(OF_A_START)) {
                    unpacked.practise();
                }
                return unpacked;
            });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot lay out " + jar + ": " + e, e);
        }
        return unpacked.with(OF_A_START);
    }

    /** The jar unpacked, and nothing learnt yet. */
    public static UnpackedJar unpacked(Path jar) {
        Path built = jar.toAbsolutePath().normalize();
        Path home = built.resolveSibling("quick");
        try {
            return OneAtATime.run(home.resolve("lock"), () -> {
                Path directory = home.resolve(Files.size(built) + "-"
                        + Files.getLastModifiedTime(built).toMillis());
                if (!Files.exists(directory)) {
                    // Earlier builds, of 130 MB each, and what was left half made.
                    for (File old :
                            Objects.requireNonNullElse(home.toFile().listFiles(File::isDirectory), new File[0])) {
                        Directories.delete(old.toPath());
                    }
                    Path draft = Files.createDirectory(home.resolve("draft"));
                    run(draft, List.of("-Djarmode=tools", "-jar", built.toString(), "extract", "--destination", "."));
                    // A cache knows the jar by its path, so it is made where it stays.
                    Files.move(draft, directory, StandardCopyOption.ATOMIC_MOVE);
                }
                return new UnpackedJar(directory.resolve(built.getFileName()), List.of());
            });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot unpack " + jar + ": " + e, e);
        }
    }

    /** What stands between the options of the JVM and the arguments of the coordinator. */
    public List<String> words() {
        return Stream.concat(options.stream(), Stream.of("-jar", jar.toString()))
                .toList();
    }

    /** The same, but its JVM learns, and writes that down when it ends in order, which takes seconds; see {@link #keep}. */
    public UnpackedJar learning(String cache) {
        try {
            // Of somebody who was killed while he wrote it.
            Files.deleteIfExists(draft(cache));
            Files.deleteIfExists(draft(cache + ".config"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new UnpackedJar(jar, List.of("-XX:AOTCacheOutput=" + draft(cache), QUIET, CALLED_OFTEN));
    }

    /** Keeps what a JVM has written down, as a cache of that name. */
    public void keep(String cache) throws IOException {
        Files.move(draft(cache), kept(cache), StandardCopyOption.ATOMIC_MOVE);
    }

    public boolean hasLearnt(String cache) {
        return Files.exists(kept(cache));
    }

    /** The same with a cache of that name. With an agent the JVM leaves it, and would say so where the output is the program's. */
    public UnpackedJar with(String cache) {
        return new UnpackedJar(jar, List.of("-XX:AOTCache=" + kept(cache), QUIET));
    }

    /** Another Java cannot use it, not even one of the same version from somebody else. */
    private Path kept(String cache) {
        String maker = Integer.toHexString(
                System.getProperty("java.vendor.version", "").hashCode());
        return beside(Runtime.version() + "-" + maker + "-" + cache);
    }

    private Path draft(String cache) {
        return beside("draft-" + cache);
    }

    private Path beside(String name) {
        return jar.resolveSibling(name);
    }

    /** A start that ends as soon as everything is made, in a directory of its own. */
    private void practise() throws IOException {
        Path directory = Files.createTempDirectory("concordat-quick-");
        try {
            List<String> words = new ArrayList<>(List.of("-Dspring.context.exit=onRefresh"));
            words.addAll(learning(OF_A_START).words());
            words.add("--concordat.raft.address=127.0.0.1:" + Ports.free());
            run(directory, words);
            keep(OF_A_START);
        } finally {
            Directories.delete(directory);
        }
    }

    private static void run(Path directory, List<String> arguments) throws IOException {
        File output = Files.createTempFile("concordat-quick-", ".log").toFile();
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString());
        builder.command().addAll(SMALL);
        builder.command().addAll(arguments);
        Process process = builder.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output)
                .start();
        try {
            if (!process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IllegalStateException(arguments + " failed: " + Files.readString(output.toPath()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while a jar was laid out", e);
        } finally {
            process.destroyForcibly();
            Files.delete(output.toPath());
        }
    }
}
