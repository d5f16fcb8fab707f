package dev.concordat.verification.chaos.crash;

import dev.concordat.verification.chaos.host.LoopDisk;
import dev.concordat.verification.chaos.host.Tools;
import dev.concordat.verification.stack.host.CleanupGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checks whether loop disks can be created on this machine, by creating one. */
final class DiskPrerequisites {

    /** One sentence per missing prerequisite; empty if disks can be created. */
    static final List<String> MISSING = find();

    private static final int MEGABYTES = 8;

    private DiskPrerequisites() {}

    /** Returns the missing prerequisites as the message of a skipped test. */
    static String text() {
        return String.join(" ", MISSING);
    }

    private static List<String> find() {
        List<String> missing = Tools.missing();
        if (!missing.isEmpty()) {
            return missing;
        }
        try (CleanupGuard cleanupGuard = new CleanupGuard()) {
            Path directory = Files.createTempDirectory("concordat-crash-");
            cleanupGuard.onExit("rm -rf " + directory);
            LoopDisk.create(
                    Tools.compile(directory.resolve("tools")),
                    directory.resolve("image"),
                    directory.resolve("disk"),
                    MEGABYTES,
                    cleanupGuard);
            return List.of();
        } catch (IOException | IllegalStateException e) {
            return List.of("This machine does not let root mount a disk: " + e.getMessage());
        }
    }
}
