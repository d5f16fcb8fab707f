package dev.concordat.coordinator.cli.audit.rules;

import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Reconstructs the order of a saga's steps from their TCC records, after a restore has lost the coordinators' order.
 *
 * <p>The starter numbers steps and calls in program order, so the ids decide without a clock. The exception is a service's first step,
 * which has the id of the call: {@code 2} may have run before or after {@code 2.1}. Their creation times decide that.
 */
final class StepOrder {

    /** The starter puts this between a step's position and its resource, as in {@code 2.1.0s.0tcc}. */
    private static final String MARKER = ".0s.";

    /** Sorts numbers by value, and the prefixes of resumed requests after them, as in {@code 2}, {@code t1}, {@code r1}, {@code r1.t3}. */
    private static final Comparator<String> BY_POSITION = Comparator.comparing((String part) -> part.startsWith("r"))
            .thenComparing(part -> part.startsWith("t"))
            .thenComparingInt(String::length)
            .thenComparing(Comparator.naturalOrder());

    private StepOrder() {}

    /** Whether the branch is a step with a cancel handler. Held messages have no effect to undo, so they need no order. */
    static boolean isStep(PreparedBranch branch) {
        return branch.tcc() != null && branch.name().branch().value().contains(MARKER);
    }

    /** Returns the step that ran last. */
    static Optional<PreparedBranch> last(List<PreparedBranch> steps) {
        return steps.stream()
                .filter(step -> steps.stream().noneMatch(other -> precedes(position(step), position(other))))
                .max(Comparator.comparing(StepOrder::createdAt).thenComparingInt(step -> position(step).length));
    }

    private static boolean precedes(String[] first, String[] second) {
        int shared = Math.min(first.length, second.length);
        return Arrays.compare(first, 0, shared, second, 0, shared, BY_POSITION) < 0;
    }

    private static String[] position(PreparedBranch step) {
        String id = step.name().branch().value();
        return id.substring(0, id.indexOf(MARKER)).split("\\.", -1);
    }

    private static Instant createdAt(PreparedBranch step) {
        return Objects.requireNonNull(step.tcc()).createdAt();
    }
}
