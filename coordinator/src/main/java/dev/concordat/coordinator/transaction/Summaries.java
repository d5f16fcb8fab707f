package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The summaries of finished transactions, ordered by id and stored in blocks. A persistent data structure: a change
 * copies the affected blocks and the block list, about a thousand references for a million summaries.
 *
 * @param blocks the blocks, which do not overlap
 * @param size the total number of summaries
 * @param oldest the block whose last completion is the earliest, or null if there are no blocks
 */
public record Summaries(
        List<SummaryBlock> blocks, int size, @Nullable SummaryBlock oldest) {

    static final Summaries NONE = new Summaries(List.of(), 0, null);

    /** Rebuilds the summaries from the blocks of a snapshot. */
    static Summaries of(List<SummaryBlock> blocks) {
        int size = 0;
        for (int i = 0; i < blocks.size(); i++) {
            if (i > 0 && blocks.get(i - 1).last().compareTo(blocks.get(i).first()) >= 0) {
                throw new IllegalArgumentException("I10: blocks of summaries are in order");
            }
            size += blocks.get(i).size();
        }
        return with(blocks, size);
    }

    private static Summaries with(List<SummaryBlock> blocks, int size) {
        SummaryBlock oldest = null;
        for (SummaryBlock block : blocks) {
            if (oldest == null || block.lastCompletion() < oldest.lastCompletion()) {
                oldest = block;
            }
        }
        return new Summaries(List.copyOf(blocks), size, oldest);
    }

    @Nullable
    Finished find(TransactionId id) {
        if (blocks.isEmpty()) {
            return null;
        }
        PackedId packed = PackedId.of(id);
        Summary found = blocks.get(placeOf(packed)).find(packed);
        return found == null ? null : found.transaction();
    }

    Stream<Finished> completedSince(LogTime time) {
        return blocks.stream()
                .filter(block -> block.lastCompletion() >= time.millis())
                .flatMap(block -> block.all().stream())
                .map(Summary::transaction);
    }

    List<Finished> newest(@Nullable PackedId before, LogTime createdUntil, Predicate<Outline> wanted, int limit) {
        List<Finished> newest = new ArrayList<>();
        int from = before == null || blocks.isEmpty() ? blocks.size() - 1 : placeOf(before);
        for (int place = from; place >= 0; place--) {
            SummaryBlock block = blocks.get(place);
            List<Outline> matching = block.outlines().stream().filter(wanted).toList();
            for (int i = matching.isEmpty() ? -1 : block.size() - 1; i >= 0; i--) {
                Summary summary = block.get(i);
                boolean isInRange = !createdUntil.isBefore(summary.packed().createdAt())
                        && (before == null || summary.packed().compareTo(before) < 0);
                if (isInRange && matching.contains(summary.outline())) {
                    newest.add(summary.transaction());
                    if (newest.size() == limit) {
                        return newest;
                    }
                }
            }
        }
        return newest;
    }

    /** Returns the index of the last block that starts at or before this id, or else of the first block. */
    private int placeOf(PackedId id) {
        int low = 0;
        int high = blocks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (blocks.get(middle).first().compareTo(id) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /**
     * Returns a copy with additional summaries.
     *
     * @param more new summaries, sorted by id
     */
    Summaries plus(List<Summary> more) {
        if (more.isEmpty()) {
            return this;
        }
        if (blocks.isEmpty()) {
            return with(SummaryBlock.of(more), more.size());
        }
        int place = placeOf(more.getFirst().packed());
        List<SummaryBlock> changed = new ArrayList<>(blocks.subList(0, place));
        int taken = 0;
        for (; place < blocks.size(); place++) {
            int end = place + 1 == blocks.size()
                    ? more.size()
                    : before(blocks.get(place + 1).first(), more, taken);
            if (end == taken) {
                changed.add(blocks.get(place));
            } else {
                changed.addAll(blocks.get(place).plus(more.subList(taken, end)));
            }
            taken = end;
        }
        return with(changed, size + more.size());
    }

    private static int before(PackedId id, List<Summary> summaries, int from) {
        int end = from;
        while (end < summaries.size() && summaries.get(end).packed().compareTo(id) < 0) {
            end++;
        }
        return end;
    }

    Summaries without(SummaryBlock block) {
        List<SummaryBlock> rest = new ArrayList<>(blocks);
        rest.remove(placeOf(block.first()));
        return with(rest, size - block.size());
    }
}
