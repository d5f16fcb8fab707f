package dev.concordat.verification.chaos.crash;

import dev.concordat.verification.chaos.crash.agent.CrashPointHelper;
import dev.concordat.verification.chaos.crash.agent.CrashPointHelper.Action;
import dev.concordat.verification.chaos.oracle.Sleep;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;

/** Arms a crash point in one process and detects when it is reached. Thread-safe. */
final class CrashTrigger {

    /** Long enough for a process to start on a busy machine. */
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(3);

    private final Path directory;

    CrashTrigger(Path directory) {
        this.directory = directory;
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Path directory() {
        return directory;
    }

    /** Arms the point, so that the next thread to reach it triggers the action. Clears any earlier state. */
    void arm(String point, Action action) {
        disarm();
        try {
            Files.deleteIfExists(directory.resolve(CrashPointHelper.RELEASED));
            Path written = Files.writeString(directory.resolve("order"), point + " " + action);
            Files.move(written, directory.resolve(CrashPointHelper.ARMED), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the point is reached. Fails otherwise, because the scenario would prove nothing. */
    void awaitReached() {
        long deadline = System.nanoTime() + LIMIT_NANOS;
        while (!wasReached()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("nobody came by the point: " + directory);
            }
            Sleep.millis(2);
        }
    }

    /** Disarms the point, and returns false if a thread has triggered it already. */
    boolean cancel() {
        try {
            return Files.deleteIfExists(directory.resolve(CrashPointHelper.ARMED));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean wasReached() {
        return Files.exists(directory.resolve(CrashPointHelper.REACHED));
    }

    /** Returns the string form of the value with which the last point was reached. */
    String seen() {
        try {
            return Files.readString(directory.resolve(CrashPointHelper.SEEN));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Releases the thread that is held at the point. */
    void release() {
        try {
            Files.writeString(directory.resolve(CrashPointHelper.RELEASED), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Disarms the point and releases any held thread. */
    void disarm() {
        try {
            Files.deleteIfExists(directory.resolve(CrashPointHelper.ARMED));
            Files.deleteIfExists(directory.resolve(CrashPointHelper.REACHED));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        release();
    }
}
