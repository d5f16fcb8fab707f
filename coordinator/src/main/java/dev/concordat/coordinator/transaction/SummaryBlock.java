package dev.concordat.coordinator.transaction;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The summaries of adjacent ids, packed into arrays: 34 bytes each, with shared data stored once. Immutable. A snapshot
 * stores the block unchanged, so that every replica has the same blocks (I12).
 */
public final class SummaryBlock {

    /** Maximum number of summaries per block, small enough to copy the block on an insert. */
    static final int MOST = 1_024;

    /** Maximum number of outlines that a new one is compared with. Unbounded distinct names cost memory, not time. */
    private static final int MOST_COMPARED = 64;

    /** High and low half of each identifier. */
    private final long[] ids;
    /** Decision time and completion time of each summary. */
    private final long[] times;
    /** Index of each summary's outline. */
    private final short[] kinds;

    private final Outline[] outlines;
    private final long lastCompletion;

    /** Takes ownership of the arrays, which must not be used elsewhere. */
    private SummaryBlock(long[] ids, long[] times, short[] kinds, Outline[] outlines) {
        this.ids = ids;
        this.times = times;
        this.kinds = kinds;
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
    public static SummaryBlock of(long[] ids, long[] times, int[] kinds, List<Outline> outlines) {
        int size = kinds.length;
        if (size == 0 || size > MOST || ids.length != 2 * size || times.length != 2 * size) {
            throw new IllegalArgumentException("a block of summaries holds 1 to " + MOST + ", each whole");
        }
        if (Arrays.stream(kinds).anyMatch(kind -> kind < 0 || kind >= outlines.size())) {
            throw new IllegalArgumentException("a summary without its outline");
        }
        SummaryBlock block = part(ids, times, kinds, outlines, 0, size);
        for (int i = 1; i < size; i++) {
            if (block.id(i - 1).compareTo(block.id(i)) >= 0) {
                throw new IllegalArgumentException("I10: summaries are in the order of their identifiers, each once");
            }
        }
        return block;
    }

    /** Creates a block from a range of summaries, with only the outlines that they use, in order of first use. */
    private static SummaryBlock part(long[] ids, long[] times, int[] kinds, List<Outline> outlines, int from, int to) {
        short[] places = new short[outlines.size()];
        Arrays.fill(places, (short) -1);
        List<Outline> needed = new ArrayList<>();
        short[] theirs = new short[to - from];
        for (int i = from; i < to; i++) {
            if (places[kinds[i]] < 0) {
                places[kinds[i]] = (short) needed.size();
                needed.add(outlines.get(kinds[i]));
            }
            theirs[i - from] = places[kinds[i]];
        }
        return new SummaryBlock(
                Arrays.copyOfRange(ids, 2 * from, 2 * to),
                Arrays.copyOfRange(times, 2 * from, 2 * to),
                theirs,
                needed.toArray(Outline[]::new));
    }

    /** Distributes the summaries over blocks of about equal size. */
    static List<SummaryBlock> of(List<Summary> ordered) {
        return new SummaryBlock(new long[0], new long[0], new short[0], new Outline[0]).plus(ordered);
    }

    /**
     * Returns this block merged with more summaries, split into several blocks if it would be too large.
     *
     * @param more summaries that are not in this block, sorted by id
     */
    List<SummaryBlock> plus(List<Summary> more) {
        int sum = size() + more.size();
        long[] allIds = new long[2 * sum];
        long[] allTimes = new long[2 * sum];
        int[] allKinds = new int[sum];
        List<Outline> known = new ArrayList<>(outlines());
        int own = 0;
        for (int i = 0; i < sum; i++) {
            int taken = i - own;
            if (taken == more.size()
                    || (own < size() && id(own).compareTo(more.get(taken).packed()) < 0)) {
                System.arraycopy(ids, 2 * own, allIds, 2 * i, 2);
                System.arraycopy(times, 2 * own, allTimes, 2 * i, 2);
                allKinds[i] = kinds[own++];
            } else {
                Summary next = more.get(taken);
                allIds[2 * i] = next.packed().high();
                allIds[2 * i + 1] = next.packed().low();
                allTimes[2 * i] = next.decidedAt();
                allTimes[2 * i + 1] = next.completedAt();
                allKinds[i] = placeOf(next.outline(), known);
            }
        }
        int parts = (sum + MOST - 1) / MOST;
        return IntStream.range(0, parts)
                .mapToObj(i -> part(allIds, allTimes, allKinds, known, sum * i / parts, sum * (i + 1) / parts))
                .toList();
    }

    private static int placeOf(Outline outline, List<Outline> known) {
        for (int i = known.size() - 1; i >= Math.max(0, known.size() - MOST_COMPARED); i--) {
            if (known.get(i).equals(outline)) {
                return i;
            }
        }
        known.add(outline);
        return known.size() - 1;
    }

    public int size() {
        return kinds.length;
    }

    public LongStream ids() {
        return Arrays.stream(ids);
    }

    public LongStream times() {
        return Arrays.stream(times);
    }

    public IntStream kinds() {
        return IntStream.range(0, kinds.length).map(i -> kinds[i]);
    }

    public List<Outline> outlines() {
        return List.of(outlines);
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
        return new Summary(id(i), times[2 * i], times[2 * i + 1], outlines[kinds[i]]);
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
                && Arrays.equals(kinds, block.kinds)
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
