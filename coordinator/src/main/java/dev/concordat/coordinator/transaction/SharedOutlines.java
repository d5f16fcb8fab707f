package dev.concordat.coordinator.transaction;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the summaries of named transactions small. Equal outlines are shared between blocks, and the number of distinct names
 * is limited, because a program may put ids into its names. A summary over the limit keeps everything but its name.
 *
 * <p>This applies only to outlines with an initiator, which exist from feature level 11, and never to a saga's name. Changing
 * the limits needs a new level, because replicas must agree (I12).
 */
final class SharedOutlines {

    /** The limits count the names in this many of the newest blocks, which hold about 18,000 summaries. */
    private static final int COUNTED_BLOCKS = 32;

    /** Up to this many names, every new name is kept. */
    static final int MAX_NAMES = 256;

    /** Up to this many names, a new name is kept if the added summaries repeat it. Names that occur once cannot use up this room. */
    static final int MAX_REPEATED_NAMES = 384;

    /** The number of newest blocks whose outlines are reused. */
    private static final int SHARING_BLOCKS = 4;

    private SharedOutlines() {}

    /** Returns the added summaries as they are to be stored, in the same order. */
    static List<Summary> apply(List<SummaryBlock> blocks, List<Summary> added) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (Summary summary : added) {
            String name = limitedName(summary.outline());
            if (name != null) {
                counts.merge(name, 1, Integer::sum);
            }
        }
        if (counts.isEmpty()) {
            return added;
        }
        Set<String> kept = new LinkedHashSet<>();
        outlines(blocks, COUNTED_BLOCKS)
                .map(SharedOutlines::limitedName)
                .filter(Objects::nonNull)
                .forEach(kept::add);
        counts.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue()
                        .reversed()
                        .thenComparing(Map.Entry.comparingByKey()))
                .forEachOrdered(count -> {
                    if (kept.size() < (count.getValue() > 1 ? MAX_REPEATED_NAMES : MAX_NAMES)) {
                        kept.add(count.getKey());
                    }
                });
        Map<Outline, Outline> shared = new LinkedHashMap<>();
        outlines(blocks, SHARING_BLOCKS).forEach(outline -> shared.put(outline, outline));
        return added.stream()
                .map(summary -> {
                    String name = limitedName(summary.outline());
                    Outline outline = name == null || kept.contains(name)
                            ? summary.outline()
                            : summary.outline().withoutName();
                    return summary.with(shared.computeIfAbsent(outline, first -> first));
                })
                .toList();
    }

    private static Stream<Outline> outlines(List<SummaryBlock> blocks, int newest) {
        return blocks.subList(Math.max(0, blocks.size() - newest), blocks.size()).stream()
                .flatMap(block -> block.outlines().stream());
    }

    private static @Nullable String limitedName(Outline outline) {
        return outline.initiator() != null && outline.kind() == TransactionKind.ORDINARY ? outline.name() : null;
    }
}
