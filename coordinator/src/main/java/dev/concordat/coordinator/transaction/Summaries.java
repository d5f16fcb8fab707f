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
        Summary found = blocks.get(blockIndexOf(packed)).find(packed);
        return found == null ? null : found.transaction();
    }

    Stream<Finished> completedSince(LogTime time) {
        return blocks.stream()
                .filter(block -> block.lastCompletion() >= time.millis())
                .flatMap(block -> block.all().stream())
                .map(Summary::transaction);
    }

    List<Finished> newest(
            @Nullable PackedId before,
            LogTime createdUntil,
            Predicate<Outline> filter,
            @Nullable Label label,
            int limit) {
        List<Finished> newest = new ArrayList<>();
        int from = before == null || blocks.isEmpty() ? blocks.size() - 1 : blockIndexOf(before);
        for (int blockIndex = from; blockIndex >= 0; blockIndex--) {
            SummaryBlock block = blocks.get(blockIndex);
            if (label != null && block.labels().noneMatch(digest -> digest == label.digest())) {
                continue;
            }
            List<Outline> matching = block.outlines().stream().filter(filter).toList();
            for (int i = matching.isEmpty() ? -1 : block.size() - 1; i >= 0; i--) {
                Summary summary = block.get(i);
                boolean isInRange = !createdUntil.isBefore(summary.packed().createdAt())
                        && (before == null || summary.packed().compareTo(before) < 0);
                boolean hasLabel = label == null || label.digest() == summary.labelDigest();
                if (isInRange && hasLabel && matching.contains(summary.outline())) {
                    newest.add(label == null ? summary.transaction() : summary.transaction(label));
                    if (newest.size() == limit) {
                        return newest;
                    }
                }
            }
        }
        return newest;
    }

    /** Returns the index of the last block that starts at or before this id, or else of the first block. */
    private int blockIndexOf(PackedId id) {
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
     * @param added new summaries, sorted by id
     */
    Summaries plus(List<Summary> added) {
        if (added.isEmpty()) {
            return this;
        }
        if (blocks.isEmpty()) {
            return with(SummaryBlock.of(added), added.size());
        }
        int blockIndex = blockIndexOf(added.getFirst().packed());
        List<SummaryBlock> changed = new ArrayList<>(blocks.subList(0, blockIndex));
        int consumed = 0;
        for (; blockIndex < blocks.size(); blockIndex++) {
            int end = blockIndex + 1 == blocks.size()
                    ? added.size()
                    : endIndexBefore(blocks.get(blockIndex + 1).first(), added, consumed);
            if (end == consumed) {
                changed.add(blocks.get(blockIndex));
            } else {
                changed.addAll(blocks.get(blockIndex).plus(added.subList(consumed, end)));
            }
            consumed = end;
        }
        return with(changed, size + added.size());
    }

    private static int endIndexBefore(PackedId id, List<Summary> summaries, int from) {
        int end = from;
        while (end < summaries.size() && summaries.get(end).packed().compareTo(id) < 0) {
            end++;
        }
        return end;
    }

    Summaries without(SummaryBlock block) {
        List<SummaryBlock> remaining = new ArrayList<>(blocks);
        remaining.remove(blockIndexOf(block.first()));
        return with(remaining, size - block.size());
    }
}
