package dev.concordat.coordinator.cli.aot;

import dev.concordat.coordinator.cli.client.ClientFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Copies the jar into a directory and creates an AOT cache there with a training run. The cache holds the loaded and
 * linked classes and the profiles of frequently called methods. Nothing outside the directory is changed.
 */
public final class Unpack {

    /** The command's name. */
    public static final String COMMAND = "unpack";

    static final String CACHE = "coordinator.aot";

    private Unpack() {}

    /**
     * Copies the jar and creates the cache. Takes up to a minute on a slow machine.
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
        progress.println("1 of 3: copying the jar");
        // Not Files.copy(Path, Path), which would keep the permissions of a jar that only its owner can read.
        Path copy = target.resolve(jar.getFileName());
        try (InputStream content = Files.newInputStream(jar)) {
            Files.copy(content, copy);
        }
        try (TrainingRun training = new TrainingRun(target, copy)) {
            progress.println(
                    "2 of 3: training run of " + TrainingRun.TRANSACTIONS + " transactions on a temporary node");
            training.run();
            progress.println("3 of 3: writing the AOT cache");
            training.stop();
        }
        return StartOptions.write(target, copy, demo);
    }

    /** Returns this process's {@code java}, because the AOT cache is useless to any other. */
    static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }
}
