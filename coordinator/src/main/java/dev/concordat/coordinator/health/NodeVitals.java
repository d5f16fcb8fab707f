package dev.concordat.coordinator.health;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** This node's health indicators. The log writes them and the health probes read them. Thread-safe. */
public final class NodeVitals {

    /**
     * The property for the free disk space threshold. Every message about it names the property, so that an operator
     * knows what to set.
     */
    public static final String MIN_FREE_PROPERTY = "concordat.disk.min-free";

    private final HeapMonitor.HeapProbe heapProbe;
    private volatile @Nullable Disk disk;
    private volatile boolean otherDisksLow;
    private volatile @Nullable Heap heap;
    private volatile @Nullable String stuckReason;
    private volatile long applyLag;
    private volatile boolean leaderConfirmed = true;
    private volatile boolean commitStalled;

    /** Creates the vitals of a node that uses the heap of this process. */
    public NodeVitals() {
        this(new OldGeneration());
    }

    public NodeVitals(HeapMonitor.HeapProbe heapProbe) {
        this.heapProbe = heapProbe;
    }

    public HeapMonitor.HeapProbe heapProbe() {
        return heapProbe;
    }

    /**
     * The free space on the disk of the data directory.
     *
     * @param low whether free space is so low that new work is rejected
     */
    public record Disk(Path directory, long freeBytes, long thresholdBytes, boolean low) {

        /** Describes the shortage and its remedy for an operator. */
        public String explanation() {
            return mebibytes(freeBytes) + " are free in " + directory + ", and " + MIN_FREE_PROPERTY + " is "
                    + mebibytes(thresholdBytes);
        }
    }

    /**
     * The free space in the part of the heap that holds transactions.
     *
     * @param low whether free space is so low that new work is rejected
     */
    public record Heap(long freeBytes, long thresholdBytes, boolean low) {

        /** Whether even requests that finish work are rejected if they store more. */
        public boolean isReserveHalfUsed() {
            return low && freeBytes < thresholdBytes / 2;
        }

        /** Describes the shortage and its remedy for an operator. */
        public String explanation() {
            return mebibytes(freeBytes) + " of memory are free and " + mebibytes(thresholdBytes)
                    + " must be: wait for in-flight transactions to complete, or give the JVM a larger heap"
                    + " (-Xmx)";
        }
    }

    private static String mebibytes(long bytes) {
        return bytes / (1024 * 1024) + " MiB";
    }

    /** Returns the latest heap measurement, or null before the first check. */
    public @Nullable Heap heap() {
        return heap;
    }

    public void setHeap(Heap measurement) {
        heap = measurement;
    }

    /** Returns a message that explains why new work is rejected, or null if it is accepted. */
    public @Nullable String shortage() {
        @Nullable Disk currentDisk = disk;
        if (currentDisk != null && currentDisk.low()) {
            return currentDisk.explanation();
        }
        @Nullable Heap currentHeap = heap;
        return currentHeap != null && currentHeap.low() ? currentHeap.explanation() : null;
    }

    /** Returns the latest disk measurement, or null before the first check. */
    public @Nullable Disk disk() {
        return disk;
    }

    /** Whether free disk space is so low that new work is rejected. */
    public boolean isDiskLow() {
        @Nullable Disk current = disk;
        return current != null && current.low();
    }

    public void setDisk(Disk measurement) {
        disk = measurement;
        if (!measurement.low()) {
            otherDisksLow = false;
        }
    }

    /** Whether this node is a leader whose disk is low, and has found no follower with enough space to take over. */
    public boolean areAllDisksLow() {
        return isDiskLow() && otherDisksLow;
    }

    public void setOtherDisksLow(boolean low) {
        otherDisksLow = low;
    }

    /**
     * Describes the part of the log that has been stuck for some seconds, or returns null. A node that stays stuck
     * halts.
     */
    public @Nullable String stuckReason() {
        return stuckReason;
    }

    public void setStuckReason(@Nullable String reason) {
        stuckReason = reason;
    }

    /** Returns the number of entries that this node knows to be committed and has not applied yet. */
    public long applyLag() {
        return applyLag;
    }

    public void setApplyLag(long entries) {
        applyLag = entries;
    }

    /** Whether a leader has confirmed a read of this node in the last seconds. */
    public boolean isLeaderConfirmed() {
        return leaderConfirmed;
    }

    public void setLeaderConfirmed(boolean confirmed) {
        leaderConfirmed = confirmed;
    }

    /** Whether this node is the leader and has committed none of its pending entries for some seconds. */
    public boolean isCommitStalled() {
        return commitStalled;
    }

    public void setCommitStalled(boolean stalled) {
        commitStalled = stalled;
    }
}
