package dev.concordat.coordinator.cli.aot;

import dev.concordat.coordinator.cli.client.ClientFailure;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Unpacks the jar into a directory and creates an AOT cache there with a training run. The cache holds the loaded and
 * linked classes and the profiles of frequently called methods. Nothing outside the directory is changed.
 */
public final class Unpack {

    /** The command's name. */
    public static final String COMMAND = "unpack";

    static final String CACHE = "coordinator.aot";
    private static final int EXTRACT_SECONDS = 180;

    private Unpack() {}

    /**
     * Unpacks the jar and creates the cache. Takes up to a minute on a slow machine.
     *
     * @param to a directory that is empty, missing, or left unfinished by a killed command, because the jar of a
     *     running node must never be replaced
     * @param demo whether nodes use only the C1 compiler, and the JVM's default heap size
     * @return the {@code java} argument that starts a node: {@code @} followed by the options file
     * @throws ClientFailure on failure; the next attempt starts from scratch
     */
    public static String into(Path to, boolean demo, PrintStream progress) {
        Path jar = Path.of(System.getProperty("java.class.path", "")).toAbsolutePath();
        if (!Files.isRegularFile(jar)) {
            throw new ClientFailure(
                    "There is no jar to unpack", "Run it by java -jar concordat-coordinator.jar " + COMMAND);
        }
        Path target = to.toAbsolutePath().normalize();
        try (UnpackDirectory unpackDirectory = UnpackDirectory.claim(target)) {
            Path start = run(jar, target, demo, progress);
            unpackDirectory.finish();
            return "@" + start;
        } catch (IOException e) {
            throw new ClientFailure(
                    "The jar cannot be unpacked into " + to + ": " + e,
                    "Check the write permission and the free disk space");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientFailure("It was interrupted", "Try again");
        }
    }

    private static Path run(Path jar, Path target, boolean demo, PrintStream progress)
            throws IOException, InterruptedException {
        progress.println("1 of 3: unpacking");
        extract(jar, target);
        try (TrainingRun training = new TrainingRun(target, target.resolve(jar.getFileName()))) {
            progress.println(
                    "2 of 3: training run of " + TrainingRun.TRANSACTIONS + " transactions on a temporary node");
            training.run();
            progress.println("3 of 3: writing the AOT cache");
            training.stop();
        }
        return StartOptions.write(target, target.resolve(jar.getFileName()), demo);
    }

    /** Extracts the jar with Spring Boot's bundled tool, which needs {@code --force} for a non-empty directory. */
    private static void extract(Path jar, Path target) throws IOException, InterruptedException {
        Process tool = new ProcessBuilder(
                        java(),
                        "-Djarmode=tools",
                        "-jar",
                        jar.toString(),
                        "extract",
                        "--destination",
                        target.toString(),
                        "--force")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            if (!tool.waitFor(EXTRACT_SECONDS, TimeUnit.SECONDS) || tool.exitValue() != 0) {
                throw new IOException("its tool failed");
            }
        } finally {
            tool.destroyForcibly();
        }
    }

    /** Returns this process's {@code java}, because the AOT cache is useless to any other. */
    static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }
}
