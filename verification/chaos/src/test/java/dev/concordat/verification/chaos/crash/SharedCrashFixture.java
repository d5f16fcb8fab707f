package dev.concordat.verification.chaos.crash;

import org.jspecify.annotations.Nullable;

/**
 * The rig shared by all scenarios that need no special setup. It takes half a minute to start, and each scenario leaves
 * it healed.
 */
final class SharedCrashFixture {

    private static @Nullable CrashFixture crashFixture;

    private SharedCrashFixture() {}

    /** Returns the rig, with separate disks if they can be created. It stops when this JVM exits, for any reason. */
    static synchronized CrashFixture get() {
        CrashFixture running = crashFixture;
        if (running == null) {
            running = new CrashFixture(DiskPrerequisites.MISSING.isEmpty() ? Setup.DEFAULT.withDisks() : Setup.DEFAULT);
            crashFixture = running;
        }
        return running;
    }
}
