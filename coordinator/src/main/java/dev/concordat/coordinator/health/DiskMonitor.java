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
    public interface Probe {
        long freeBytes() throws IOException;
    }

    private final Path directory;
    private final long floor;
    private final Probe probe;
    private final NodeVitals vitals;
    private boolean low;
    private boolean near;

    public DiskMonitor(Path directory, long floor, Probe probe, NodeVitals vitals) {
        this.directory = directory;
        this.floor = floor;
        this.probe = probe;
        this.vitals = vitals;
    }

    /**
     * Checks the free space once.
     *
     * @return whether it has just fallen below twice the threshold, where a snapshot is still worth its own size
     */
    public boolean check() throws IOException {
        long free = probe.freeBytes();
        boolean nearBefore = near;
        near = free < (near ? 2 * floor + floor / 8 : 2 * floor);
        boolean lowBefore = low;
        low = free < (low ? floor + floor / 8 : floor);
        vitals.disk(new NodeVitals.Disk(directory, free, floor, low));
        if (low != lowBefore) {
            logChange(free);
        }
        return near && !nearBefore;
    }

    private void logChange(long free) {
        (low ? LOGGER.atWarn() : LOGGER.atInfo())
                .addKeyValue("directory", directory)
                .addKeyValue("free", free)
                .addKeyValue(NodeVitals.FLOOR_PROPERTY, floor)
                .log(low ? "Disk space is low: rejecting new work" : "Disk space is sufficient again");
    }
}
