package dev.concordat.coordinator.health;

import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the free space of the data directory against a threshold. Below the threshold, new work is rejected until an
 * eighth more than the threshold is free, which prevents flapping. Below twice the threshold, a snapshot is worthwhile,
 * because it lets the log drop entries. Not thread-safe.
 */
public final class DiskMonitor {

    private static final Logger LOGGER = LoggerFactory.getLogger(DiskMonitor.class);

    /** Returns how many bytes this process may still write. */
    @FunctionalInterface
    public interface DiskProbe {
        long freeBytes() throws IOException;
    }

    private final Path directory;
    private final long threshold;
    private final DiskProbe diskProbe;
    private final NodeVitals vitals;
    private boolean low;
    private boolean nearThreshold;

    public DiskMonitor(Path directory, long threshold, DiskProbe diskProbe, NodeVitals vitals) {
        this.directory = directory;
        this.threshold = threshold;
        this.diskProbe = diskProbe;
        this.vitals = vitals;
    }

    /**
     * Checks the free space once.
     *
     * @return whether it has just fallen below twice the threshold, where a snapshot is still worth its own size
     */
    public boolean check() throws IOException {
        long free = diskProbe.freeBytes();
        boolean wasNear = nearThreshold;
        nearThreshold = free < (nearThreshold ? 2 * threshold + threshold / 8 : 2 * threshold);
        boolean wasLow = low;
        low = free < (low ? threshold + threshold / 8 : threshold);
        vitals.setDisk(new NodeVitals.Disk(directory, free, threshold, low));
        if (low != wasLow) {
            logChange(free);
        }
        return nearThreshold && !wasNear;
    }

    private void logChange(long free) {
        (low ? LOGGER.atWarn() : LOGGER.atInfo())
                .addKeyValue("directory", directory)
                .addKeyValue("free", free)
                .addKeyValue(NodeVitals.MIN_FREE_PROPERTY, threshold)
                .log(low ? "Disk space is low: rejecting new work" : "Disk space is sufficient again");
    }
}
