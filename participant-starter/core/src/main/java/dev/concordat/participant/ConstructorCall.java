package dev.concordat.participant;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what new {@link GlobalTransactionOptions} inherit from an original whose name or lists they were given. A copy
 * keeps every option. Another operation must get none, because a foreign key would skip its work. Only the identity of
 * an argument proves its origin: unrelated options often have equal values.
 *
 * @param locks null for a constructor without that parameter
 */
record ConstructorCall(
        @Nullable String name,
        Propagation propagation,
        List<?> rollbackFor,
        List<?> noRollbackFor,
        @Nullable List<?> locks) {

    /** Returns the original if the call certainly copies it. */
    @Nullable
    GlobalTransactionOptions copied() {
        GlobalTransactionOptions original = original();
        if (original == null) {
            return null;
        }
        long rules = taken(original, rollbackFor, noRollbackFor);
        boolean sameOperation = Objects.equals(original.name(), name)
                && original.propagation() == propagation
                && (name != null || rules == 2);
        return sameOperation || (rules > 0 && taken(original, locks) > 0) ? original : null;
    }

    /** Returns what the call drops if it inherits nothing. */
    DroppedOptions dropped() {
        GlobalTransactionOptions original = original();
        DroppedOptions dropped = original == null
                ? ExposedNames.droppedBy(name, propagation)
                : new DroppedOptions(
                        original.droppable(),
                        Objects.equals(original.name(), name)
                                && (original.propagation() == propagation
                                        || taken(original, rollbackFor, noRollbackFor) == 2));
        return locks == null ? dropped : dropped.without(DroppedOptions.LOCKS);
    }

    private @Nullable GlobalTransactionOptions original() {
        return owners(rollbackFor, noRollbackFor, locks).findFirst().orElse(null);
    }

    private static long taken(GlobalTransactionOptions original, @Nullable List<?>... lists) {
        return owners(lists).filter(original::equals).count();
    }

    private static Stream<GlobalTransactionOptions> owners(@Nullable List<?>... lists) {
        return Stream.of(lists)
                .flatMap(list -> list instanceof ExposedList<?> exposed ? Stream.of(exposed.owner) : Stream.empty());
    }
}
