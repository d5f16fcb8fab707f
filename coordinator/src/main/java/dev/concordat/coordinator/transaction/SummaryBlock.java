package dev.concordat.coordinator.transaction;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The summaries of adjacent ids, packed into arrays: 34 bytes each, or 42 with labels, and shared data stored once. Immutable. A snapshot
 * stores the block unchanged, so that every replica has the same blocks (I12).
 */
public final class SummaryBlock {

    /** Maximum number of summaries per block, small enough to copy the block on an insert. */
    static final int MAX_SIZE = 1_024;

    /** Maximum number of outlines that a new one is compared with, unless it has an initiator. Replicas must agree on it. */
    private static final int MAX_COMPARED = 64;

    /** High and low half of each identifier. */
    private final long[] ids;
    /** Decision time and completion time of each summary. */
    private final long[] times;
    /** Index of each summary's outline. */
    private final short[] outlineIndexes;

    /** The digest of each summary's label; empty if none has one. */
    private final long[] labels;

    private final Outline[] outlines;
    private final long lastCompletion;

    /** Takes ownership of the arrays, which must not be used elsewhere. */
    private SummaryBlock(long[] ids, long[] times, short[] outlineIndexes, Outline[] outlines, long[] labels) {
        this.labels = Arrays.stream(labels).allMatch(digest -> digest == Label.NONE) ? new long[0] : labels;
        this.ids = ids;
        this.times = times;
        this.outlineIndexes = outlineIndexes;
        this.outlines = outlines;
        long last = 0;
        for (int i = 1; i < times.length; i += 2) {
            last = Math.max(last, times[i]);
        }
        this.lastCompletion = last;
    }

    /**
     * Rebuilds a block from a snapshot. The parameters are in the order of the accessors.
     *
     * @throws IllegalArgumentException if the data is unsorted or incomplete
     */
    public static SummaryBlock of(
            long[] ids, long[] times, int[] outlineIndexes, List<Outline> outlines, long[] labels) {
        int size = outlineIndexes.length;
        if (size == 0
                || size > MAX_SIZE
                || ids.length != 2 * size
                || times.length != 2 * size
                || (labels.length != 0 && labels.length != size)) {
            throw new IllegalArgumentException("a block of summaries holds 1 to " + MAX_SIZE + ", each whole");
        }
        if (Arrays.stream(outlineIndexes).anyMatch(index -> index < 0 || index >= outlines.size())) {
            throw new IllegalArgumentException("a summary without its outline");
        }
        SummaryBlock block = slice(ids, times, outlineIndexes, outlines, Arrays.copyOf(labels, size), 0, size);
        for (int i = 1; i < size; i++) {
            if (block.id(i - 1).compareTo(block.id(i)) >= 0) {
                throw new IllegalArgumentException("I10: summaries are in the order of their identifiers, each once");
            }
        }
        return block;
    }

    /** Creates a block from a range of summaries, with only the outlines that they use, in order of first use. */
    private static SummaryBlock slice(
            long[] ids, long[] times, int[] outlineIndexes, List<Outline> outlines, long[] labels, int from, int to) {
        short[] remapping = new short[outlines.size()];
        Arrays.fill(remapping, (short) -1);
        List<Outline> usedOutlines = new ArrayList<>();
        short[] sliceIndexes = new short[to - from];
        for (int i = from; i < to; i++) {
            if (remapping[outlineIndexes[i]] < 0) {
                remapping[outlineIndexes[i]] = (short) usedOutlines.size();
                usedOutlines.add(outlines.get(outlineIndexes[i]));
            }
            sliceIndexes[i - from] = remapping[outlineIndexes[i]];
        }
        return new SummaryBlock(
                Arrays.copyOfRange(ids, 2 * from, 2 * to),
                Arrays.copyOfRange(times, 2 * from, 2 * to),
                sliceIndexes,
                usedOutlines.toArray(Outline[]::new),
                Arrays.copyOfRange(labels, from, to));
    }

    /** Distributes the summaries over blocks of about equal size. */
    static List<SummaryBlock> of(List<Summary> ordered) {
        return new SummaryBlock(new long[0], new long[0], new short[0], new Outline[0], new long[0]).plus(ordered);
    }

    /**
     * Returns this block merged with more summaries, split into several blocks if it would be too large.
     *
     * @param added summaries that are not in this block, sorted by id
     */
    List<SummaryBlock> plus(List<Summary> added) {
        int total = size() + added.size();
        long[] allIds = new long[2 * total];
        long[] allTimes = new long[2 * total];
        int[] allOutlineIndexes = new int[total];
        long[] allLabels = new long[total];
        List<Outline> existing = new ArrayList<>(outlines());
        Map<Outline, Integer> indexes = new LinkedHashMap<>();
        for (int i = 0; i < outlines.length; i++) {
            if (outlines[i].initiator() != null) {
                indexes.put(outlines[i], i);
            }
        }
        int ownIndex = 0;
        for (int i = 0; i < total; i++) {
            int addedIndex = i - ownIndex;
            if (addedIndex == added.size()
                    || (ownIndex < size()
                            && id(ownIndex).compareTo(added.get(addedIndex).packed()) < 0)) {
                System.arraycopy(ids, 2 * ownIndex, allIds, 2 * i, 2);
                System.arraycopy(times, 2 * ownIndex, allTimes, 2 * i, 2);
                allLabels[i] = labelDigest(ownIndex);
                allOutlineIndexes[i] = outlineIndexes[ownIndex++];
            } else {
                Summary next = added.get(addedIndex);
                allIds[2 * i] = next.packed().high();
                allIds[2 * i + 1] = next.packed().low();
                allLabels[i] = next.labelDigest();
                allTimes[2 * i] = next.decidedAt();
                allTimes[2 * i + 1] = next.completedAt();
                allOutlineIndexes[i] = next.outline().initiator() == null
                        ? indexOrAdd(next.outline(), existing)
                        : indexes.computeIfAbsent(next.outline(), outline -> add(outline, existing));
            }
        }
        int blockCount = (total + MAX_SIZE - 1) / MAX_SIZE;
        return IntStream.range(0, blockCount)
                .mapToObj(i -> slice(
                        allIds,
                        allTimes,
                        allOutlineIndexes,
                        existing,
                        allLabels,
                        total * i / blockCount,
                        total * (i + 1) / blockCount))
                .toList();
    }

    private static int indexOrAdd(Outline outline, List<Outline> existing) {
        for (int i = existing.size() - 1; i >= Math.max(0, existing.size() - MAX_COMPARED); i--) {
            if (existing.get(i).equals(outline)) {
                return i;
            }
        }
        return add(outline, existing);
    }

    private static int add(Outline outline, List<Outline> existing) {
        existing.add(outline);
        return existing.size() - 1;
    }

    public int size() {
        return outlineIndexes.length;
    }

    public LongStream ids() {
        return Arrays.stream(ids);
    }

    public LongStream times() {
        return Arrays.stream(times);
    }

    public IntStream outlineIndexes() {
        return IntStream.range(0, outlineIndexes.length).map(i -> outlineIndexes[i]);
    }

    public List<Outline> outlines() {
        return List.of(outlines);
    }

    public LongStream labels() {
        return Arrays.stream(labels);
    }

    private long labelDigest(int i) {
        return labels.length == 0 ? Label.NONE : labels[i];
    }

    PackedId id(int i) {
        return new PackedId(ids[2 * i], ids[2 * i + 1]);
    }

    PackedId first() {
        return id(0);
    }

    PackedId last() {
        return id(size() - 1);
    }

    long lastCompletion() {
        return lastCompletion;
    }

    Summary get(int i) {
        return new Summary(id(i), times[2 * i], times[2 * i + 1], outlines[outlineIndexes[i]], labelDigest(i));
    }

    List<Summary> all() {
        return IntStream.range(0, size()).mapToObj(this::get).toList();
    }

    @Nullable
    Summary find(PackedId id) {
        int low = 0;
        int high = size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = id(middle).compareTo(id);
            if (order == 0) {
                return get(middle);
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SummaryBlock block
                && Arrays.equals(ids, block.ids)
                && Arrays.equals(times, block.times)
                && Arrays.equals(labels, block.labels)
                && Arrays.equals(outlineIndexes, block.outlineIndexes)
                && Arrays.equals(outlines, block.outlines);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(ids);
    }

    @Override
    public String toString() {
        return all().toString();
    }
}
