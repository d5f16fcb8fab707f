package dev.concordat.coordinator.runtime;

import java.time.Instant;

/**
 * The cluster was recently restored from a backup, and a transaction begun now could not be distinguished from a lost
 * one. The call had and will have no effect.
 */
public final class RecentlyRestoredException extends RuntimeException {

    /**
     * Creates the exception.
     *
     * @param until the time from which new transactions can begin again
     */
    public RecentlyRestoredException(Instant until) {
        super("the cluster was restored from a backup, and a transaction begun before " + until
                + " could not be distinguished from those that were lost");
    }
}
