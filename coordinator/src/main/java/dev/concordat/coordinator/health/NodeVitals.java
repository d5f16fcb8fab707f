package dev.concordat.coordinator.health;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** This node's health indicators. The log writes them and the health probes read them. Thread-safe. */
public final class NodeVitals {

    /**
     * The property for the free disk space threshold. Every message about it names the property, so that an operator
     * knows what to set.
     */
    public static final String FLOOR_PROPERTY = "concordat.disk.min-free";

    private volatile @Nullable Disk disk;
    private volatile @Nullable Heap heap;
    private volatile @Nullable String stuck;
    private volatile long behind;
    private volatile boolean leaderConfirmed = true;
    private volatile boolean commitIsStalled;

    /**
     * The free space on the disk of the data directory.
     *
     * @param low whether free space is so low that new work is rejected
     */
    public record Disk(Path directory, long freeBytes, long floorBytes, boolean low) {

        /** Describes the shortage and its remedy for an operator. */
        public String explanation() {
            return mebibytes(freeBytes) + " are free in " + directory + ", and " + FLOOR_PROPERTY + " is "
                    + mebibytes(floorBytes);
        }
    }

    /**
     * The free space in the part of the heap that holds transactions.
     *
     * @param low whether free space is so low that new work is rejected
     */
    public record Heap(long freeBytes, long floorBytes, boolean low) {

        /** Describes the shortage and its remedy for an operator. */
        public String explanation() {
            return mebibytes(freeBytes) + " of memory are free and " + mebibytes(floorBytes)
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

    public void heap(Heap now) {
        heap = now;
    }

    /** Returns a message that explains why new work is rejected, or null if it is accepted. */
    public @Nullable String shortage() {
        @Nullable Disk ofDisk = disk;
        if (ofDisk != null && ofDisk.low()) {
            return ofDisk.explanation();
        }
        @Nullable Heap ofHeap = heap;
        return ofHeap != null && ofHeap.low() ? ofHeap.explanation() : null;
    }

    /** Returns the latest disk measurement, or null before the first check. */
    public @Nullable Disk disk() {
        return disk;
    }

    /** Whether free disk space is so low that new work is rejected. */
    public boolean diskIsLow() {
        @Nullable Disk known = disk;
        return known != null && known.low();
    }

    public void disk(Disk now) {
        disk = now;
    }

    /**
     * Describes the part of the log that has been stuck for some seconds, or returns null. A node that stays stuck
     * halts.
     */
    public @Nullable String stuck() {
        return stuck;
    }

    public void stuck(@Nullable String what) {
        stuck = what;
    }

    /** Returns the number of entries that this node knows to be committed and has not applied yet. */
    public long behind() {
        return behind;
    }

    public void behind(long entries) {
        behind = entries;
    }

    /** Whether a leader has confirmed a read of this node in the last seconds. */
    public boolean leaderConfirmed() {
        return leaderConfirmed;
    }

    public void leaderConfirmed(boolean confirmed) {
        leaderConfirmed = confirmed;
    }

    /** Whether this node is the leader and has committed none of its pending entries for some seconds. */
    public boolean commitIsStalled() {
        return commitIsStalled;
    }

    public void commitIsStalled(boolean stalled) {
        commitIsStalled = stalled;
    }
}
