package dev.concordat.verification.chaos.host;

import dev.concordat.verification.stack.host.CleanupGuard;
import dev.concordat.verification.stack.host.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An ext4 file system in an image file, mounted through a loop device. Thread-safe. */
public final class LoopDisk {

    private static final String FILLER = "filler";
    private static final int BLOCK = 4096;

    private final Tools tools;
    private final Path image;
    private final Path mount;
    private @Nullable Process freezeProcess;

    private LoopDisk(Tools tools, Path image, Path mount) {
        this.tools = tools;
        this.image = image;
        this.mount = mount;
    }

    /** Creates and mounts a new disk. The {@link CleanupGuard} unmounts it. */
    public static LoopDisk create(Tools tools, Path image, Path mount, int megabytes, CleanupGuard cleanupGuard) {
        LoopDisk disk = new LoopDisk(tools, image, mount);
        try {
            Files.createDirectories(mount);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Shell.run("truncate", "-s", megabytes + "M", image.toString());
        disk.format();
        cleanupGuard.onExit("! mountpoint -q %s || umount %s".formatted(mount, mount));
        disk.mount();
        return disk;
    }

    /** Mounts the disk and returns the mount point. */
    public Path mount() {
        Shell.run("mount", "-o", "loop", image.toString(), mount.toString());
        return mount;
    }

    public Path path() {
        return mount;
    }

    /** Simulates a power failure: unflushed data is lost, and further writes fail. */
    public void cutPower() {
        Shell.run(tools.powercut().toString(), mount.toString());
    }

    /** Unmounts and mounts the disk, as a reboot does. The disk must not be in use. */
    public void remount() {
        unmount();
        mount();
    }

    private void unmount() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (!Shell.tryRun("umount", mount.toString())) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("somebody uses " + mount + ": "
                        + Shell.run(
                                "sh",
                                "-c",
                                "ls -l /proc/[0-9]*/fd /proc/[0-9]*/cwd 2>/dev/null | grep " + mount + " || true"));
            }
            Thread.onSpinWait();
        }
    }

    private void format() {
        Shell.run("mkfs.ext4", "-q", "-F", "-m", "0", "-E", "lazy_itable_init=0,lazy_journal_init=0", image.toString());
    }

    /** Replaces the disk with an empty one. The disk must not be in use. */
    public void replace() {
        unmount();
        format();
        mount();
    }

    /** Fills all free space. */
    public void fill() {
        Path filler = mount.resolve(FILLER);
        for (long size = freeSpace(); size >= BLOCK; size /= 2) {
            Shell.tryRun(
                    "sh",
                    "-c",
                    "fallocate -o $(stat -c %%s %s 2>/dev/null || echo 0) -l %d %s".formatted(filler, size, filler));
        }
    }

    /** Frees the space that {@link #fill} took. */
    public void removeFiller() {
        try {
            Files.deleteIfExists(mount.resolve(FILLER));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Blocks all writes until {@link #thaw} is called, the given time has passed, or this JVM exits. */
    public synchronized void freeze(int seconds) {
        thaw();
        String script =
                "trap '' INT TERM HUP; fsfreeze -f %s; timeout %d cat; fsfreeze -u %s".formatted(mount, seconds, mount);
        try {
            freezeProcess = new ProcessBuilder("setsid", "sh", "-c", script)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot freeze " + mount, e);
        }
    }

    /** Ends a freeze, if there is one. */
    public synchronized void thaw() {
        if (freezeProcess == null) {
            return;
        }
        try {
            freezeProcess.getOutputStream().close();
            freezeProcess.waitFor(10, TimeUnit.SECONDS);
            freezeProcess = null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private long freeSpace() {
        return mount.toFile().getUsableSpace();
    }
}
