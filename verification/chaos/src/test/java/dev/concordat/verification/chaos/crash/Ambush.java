package dev.concordat.verification.chaos.crash;

import dev.concordat.verification.chaos.crash.agent.Trapdoor;
import dev.concordat.verification.chaos.crash.agent.Trapdoor.Deed;
import dev.concordat.verification.chaos.oracle.Pause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;

/** Arms a crash point in one process and detects when it is reached. Thread-safe. */
final class Ambush {

    /** Long enough for a process to start on a busy machine. */
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(3);

    private final Path directory;

    Ambush(Path directory) {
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
    void lay(String point, Deed deed) {
        lift();
        try {
            Files.deleteIfExists(directory.resolve(Trapdoor.RELEASED));
            Path written = Files.writeString(directory.resolve("order"), point + " " + deed);
            Files.move(written, directory.resolve(Trapdoor.ARMED), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the point is reached. Fails otherwise, because the scenario would prove nothing. */
    void awaitReached() {
        long end = System.nanoTime() + LIMIT_NANOS;
        while (!wasReached()) {
            if (System.nanoTime() > end) {
                throw new AssertionError("nobody came by the point: " + directory);
            }
            Pause.millis(2);
        }
    }

    boolean wasReached() {
        return Files.exists(directory.resolve(Trapdoor.REACHED));
    }

    /** Releases the thread that is held at the point. */
    void release() {
        try {
            Files.writeString(directory.resolve(Trapdoor.RELEASED), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Disarms the point and releases any held thread. */
    void lift() {
        try {
            Files.deleteIfExists(directory.resolve(Trapdoor.ARMED));
            Files.deleteIfExists(directory.resolve(Trapdoor.REACHED));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        release();
    }
}
