package dev.concordat.verification.chaos.crash;

import org.jspecify.annotations.Nullable;

/**
 * The rig shared by all scenarios that need no special setup. It takes half a minute to start, and each scenario leaves
 * it healed.
 */
final class SharedRig {

    private static @Nullable Rig rig;

    private SharedRig() {}

    /** Returns the rig, with separate disks if they can be created. It stops when this JVM exits, for any reason. */
    static synchronized Rig get() {
        Rig running = rig;
        if (running == null) {
            running = new Rig(DiskNeeds.MISSING.isEmpty() ? Setup.USUAL.withDisks() : Setup.USUAL);
            rig = running;
        }
        return running;
    }
}
