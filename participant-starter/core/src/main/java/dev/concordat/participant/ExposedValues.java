package dev.concordat.participant;

import dev.concordat.participant.internal.support.WeakIdentityMap;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Recognizes the names and lists that accessors of {@link GlobalTransactionOptions} returned. Thread-safe. */
final class ExposedValues {

    private record Origin(List<String> options, Propagation propagation) {}

    private static final WeakIdentityMap<Origin> NAMES = new WeakIdentityMap<>();
    private static final WeakIdentityMap<GlobalTransactionOptions> LISTS = new WeakIdentityMap<>();

    private ExposedValues() {}

    static String expose(String name, GlobalTransactionOptions owner) {
        return NAMES.attach(name, new Origin(owner.droppable(), owner.propagation()));
    }

    /** Returns a new immutable JDK list, which serializers know. The JDK's other empty lists are shared instances. */
    static <E> List<E> expose(List<E> list, GlobalTransactionOptions owner) {
        return LISTS.attach(list.isEmpty() ? Arrays.asList() : list.stream().toList(), owner);
    }

    static @Nullable GlobalTransactionOptions owner(@Nullable List<?> list) {
        return LISTS.get(list);
    }

    /** Returns the options of the name's origin, unless another propagation suggests another operation. */
    static List<String> droppedBy(@Nullable String name, Propagation propagation) {
        Origin origin = NAMES.get(name);
        return origin == null || origin.propagation() != propagation ? List.of() : origin.options();
    }
}
