package dev.concordat.coordinator.cli.aot;

import dev.concordat.coordinator.cli.client.ClientFailure;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Unpacks the jar into a directory, lets a node of its own practise there, and keeps what the JVM learnt from it: classes
 * as they were loaded and linked, and what was called often. Nothing outside of the directory is touched.
 */
public final class Unpack {

    /** How the command is called. */
    public static final String COMMAND = "unpack";

    static final String CACHE = "coordinator.aot";
    private static final int EXTRACT_SECONDS = 180;

    private final Path jar;
    private final Path target;
    private final PrintStream progress;

    private Unpack(Path jar, Path target, PrintStream progress) {
        this.jar = jar;
        this.target = target;
        this.progress = progress;
    }

    /**
     * Does it. Takes up to a minute on a slow machine.
     *
     * @param to a directory that is empty, not there, or left half-way by a command that was killed: the jar of a node that runs
     *     must never be replaced
     * @param demo whether nodes use the C1 compiler alone and the default heap size of the JVM
     * @return what {@code java} takes to start a node: {@code @}, and the file with its options
     * @throws ClientFailure if it cannot be done; the next try begins anew
     */
    public static String into(Path to, boolean demo, PrintStream progress) {
        Path jar = Path.of(System.getProperty("java.class.path", "")).toAbsolutePath();
        if (!Files.isRegularFile(jar)) {
            throw new ClientFailure(
                    "There is no jar to unpack", "Run it by java -jar concordat-coordinator.jar " + COMMAND);
        }
        Path target = to.toAbsolutePath().normalize();
        try (Destination destination = Destination.take(target)) {
            Path start = new Unpack(jar, target, progress).run(demo);
            destination.finish();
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

    private Path run(boolean demo) throws IOException, InterruptedException {
        progress.println("1 of 3: unpacking");
        extract();
        try (TrainingRun practice = new TrainingRun(target, target.resolve(jar.getFileName()))) {
            progress.println(
                    "2 of 3: training run of " + TrainingRun.TRANSACTIONS + " transactions on a temporary node");
            practice.run();
            progress.println("3 of 3: writing the AOT cache");
            practice.end();
        }
        return StartOptions.write(target, target.resolve(jar.getFileName()), demo);
    }

    /** By the tool that Spring Boot puts into the jar, which has to be told that the directory may have a file. */
    private void extract() throws IOException, InterruptedException {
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

    /** That of this process: what it learnt is of no use to another one. */
    static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }
}
