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
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * An executable jar, usually the coordinator's, without nested jars and with an ahead-of-time (AOT) cache. This
 * halves the CPU time of startup, which dominates tests that start dozens of processes.
 *
 * @param jar the argument of {@code -jar}
 * @param options the JVM options that this jar needs
 */
public record UnpackedJar(Path jar, List<String> options) {

    /** The system property that the build sets for integration tests. Without it, jars are started as shipped. */
    private static final String ENABLED_PROPERTY = "quick.start";

    /**
     * JVM options for running many JVMs on a small machine, not for benchmarks. An AOT cache is valid only for the same
     * collector and JIT compilers.
     */
    public static final List<String> SMALL_JVM_OPTIONS = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=240m",
            "-XX:MetaspaceSize=256m",
            "-XX:+UseSerialGC",
            "-Xmx256m");

    private static final String QUIET = "-Xlog:aot=off";

    /**
     * Lowers the compile threshold from 200 calls to 10 during training, because methods that are compiled then are
     * compiled immediately in later runs.
     */
    private static final String LOW_COMPILE_THRESHOLD = "-XX:CompileThresholdScaling=0.05";

    private static final String STARTUP_CACHE = "start.aot";
    private static final long LIMIT_MINUTES = 5;

    public UnpackedJar {
        options = List.copyOf(options);
    }

    /** Whether jars should be extracted and cached. */
    public static boolean isEnabled() {
        return Boolean.getBoolean(ENABLED_PROPERTY);
    }

    /**
     * Returns the coordinator's jar with an AOT cache of its startup. The first caller creates the cache next to the
     * jar, once per build. Other callers wait, also in other JVMs.
     *
     * @throws IllegalStateException if the jar cannot be unpacked or does not start; the message contains its output
     */
    public static UnpackedJar of(Path jar) {
        if (!isEnabled()) {
            return new UnpackedJar(jar, List.of());
        }
        UnpackedJar unpacked = unpacked(jar);
        try {
            FileMutex.run(unpacked.sibling("lock"), () -> {
                if (!unpacked.hasCache(STARTUP_CACHE)) {
                    unpacked.train();
                }
                return unpacked;
            });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot lay out " + jar + ": " + e, e);
        }
        return unpacked.withCache(STARTUP_CACHE);
    }

    /** Returns the extracted jar, without an AOT cache. */
    public static UnpackedJar unpacked(Path jar) {
        Path built = jar.toAbsolutePath().normalize();
        Path home = built.resolveSibling("quick");
        try {
            return FileMutex.run(home.resolve("lock"), () -> {
                Path directory = home.resolve(Files.size(built) + "-"
                        + Files.getLastModifiedTime(built).toMillis());
                if (!Files.exists(directory)) {
                    // Delete earlier builds, 130 MB each, and incomplete extractions.
                    for (File old :
                            Objects.requireNonNullElse(home.toFile().listFiles(File::isDirectory), new File[0])) {
                        Directories.delete(old.toPath());
                    }
                    Path draft = Files.createDirectory(home.resolve("draft"));
                    layOut(built, draft);
                    // An AOT cache identifies the jar by its path, so it is created only in the final location.
                    Files.move(draft, directory, StandardCopyOption.ATOMIC_MOVE);
                }
                return new UnpackedJar(directory.resolve(built.getFileName()), List.of());
            });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot unpack " + jar + ": " + e, e);
        }
    }

    /** Extracts a jar with nested jars, and copies a flat one, which the next build would replace. */
    private static void layOut(Path built, Path directory) throws IOException {
        try (JarFile file = new JarFile(built.toFile())) {
            if (file.getEntry("BOOT-INF/") == null) {
                Files.copy(built, directory.resolve(built.getFileName()));
            } else {
                run(directory, List.of("-Djarmode=tools", "-jar", built.toString(), "extract", "--destination", "."));
            }
        }
    }

    /** Returns the part of the command line between the JVM options and the application arguments. */
    public List<String> arguments() {
        return Stream.concat(options.stream(), Stream.of("-jar", jar.toString()))
                .toList();
    }

    /**
     * Returns this jar set up for a training run. Its JVM writes the AOT cache during a graceful shutdown, which takes
     * seconds; see {@link #publishCache}.
     */
    public UnpackedJar forTraining(String cache) {
        try {
            // Remove the leftovers of a JVM that was killed while writing the cache.
            Files.deleteIfExists(draft(cache));
            Files.deleteIfExists(draft(cache + ".config"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new UnpackedJar(jar, List.of("-XX:AOTCacheOutput=" + draft(cache), QUIET, LOW_COMPILE_THRESHOLD));
    }

    /** Publishes the output of a training run as the cache with the given name. */
    public void publishCache(String cache) throws IOException {
        Files.move(draft(cache), cacheFile(cache), StandardCopyOption.ATOMIC_MOVE);
    }

    public boolean hasCache(String cache) {
        return Files.exists(cacheFile(cache));
    }

    /**
     * Returns this jar set up to use the named cache. AOT logging is off, because a JVM with an agent ignores the cache
     * and would report that in the program's output.
     */
    public UnpackedJar withCache(String cache) {
        return new UnpackedJar(jar, List.of("-XX:AOTCache=" + cacheFile(cache), QUIET));
    }

    /** The file name includes the JVM's version and vendor, because no other JVM build can use the cache. */
    private Path cacheFile(String cache) {
        String vendor = Integer.toHexString(
                System.getProperty("java.vendor.version", "").hashCode());
        return sibling(Runtime.version() + "-" + vendor + "-" + cache);
    }

    private Path draft(String cache) {
        return sibling("draft-" + cache);
    }

    private Path sibling(String name) {
        return jar.resolveSibling(name);
    }

    /** Performs a training run in a temporary directory. The application exits as soon as its beans are created. */
    private void train() throws IOException {
        Path directory = Files.createTempDirectory("concordat-quick-");
        try {
            List<String> commandLine = new ArrayList<>(List.of("-Dspring.context.exit=onRefresh"));
            commandLine.addAll(forTraining(STARTUP_CACHE).arguments());
            commandLine.add("--server.port=" + Ports.free());
            commandLine.add("--concordat.raft.address=127.0.0.1:" + Ports.free());
            run(directory, commandLine);
            publishCache(STARTUP_CACHE);
        } finally {
            Directories.delete(directory);
        }
    }

    private static void run(Path directory, List<String> arguments) throws IOException {
        File output = Files.createTempFile("concordat-quick-", ".log").toFile();
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString());
        builder.command().addAll(SMALL_JVM_OPTIONS);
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
