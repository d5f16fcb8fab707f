package dev.concordat.participant;

import dev.concordat.participant.internal.context.PartialCopy;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options that are not components of {@link GlobalTransactionOptions}. Another component would break the record
 * patterns of applications, and a record has no other fields. They are therefore attached to one of its lists.
 */
record ExtraOptions(
        @Nullable Duration awaitCompletion,
        List<String> snapshot,
        @Nullable String idempotencyKey,
        List<@Nullable Object> idempotencyArguments,
        boolean saga,
        @Nullable TransactionId resume) {

    private static final ExtraOptions DEFAULTS = new ExtraOptions(null, List.of(), null, List.of(), false, null);

    /** Not compact, because the class file would then lack the nullness of the list's elements. */
    ExtraOptions(
            @Nullable Duration awaitCompletion,
            List<String> snapshot,
            @Nullable String idempotencyKey,
            List<@Nullable Object> idempotencyArguments,
            boolean saga,
            @Nullable TransactionId resume) {
        this.awaitCompletion = awaitCompletion;
        this.snapshot = snapshot;
        this.idempotencyKey = idempotencyKey;
        this.idempotencyArguments = Collections.unmodifiableList(new ArrayList<>(idempotencyArguments));
        this.saga = saga;
        this.resume = resume;
    }

    /** Returns the options that are attached to the list, or the defaults. */
    static ExtraOptions of(List<?> list) {
        return list instanceof Carrier<?> carrier ? carrier.options : DEFAULTS;
    }

    /**
     * Returns the {@code noRollbackFor} of a record with these components. A copy keeps the options. Another operation that only
     * reuses rules or a name must not get them, because a foreign key would skip its work. It becomes a {@link PartialCopy}.
     *
     * @throws IllegalArgumentException if the call is an incomplete copy rather than another operation
     */
    static <E> List<E> forConstructor(
            @Nullable String name, List<?> rollbackFor, List<E> noRollbackFor, List<?> locks) {
        if (noRollbackFor instanceof Carrier) {
            return noRollbackFor;
        }
        List<?> rules = rollbackFor instanceof Exposed ? rollbackFor : noRollbackFor;
        if (!((locks instanceof Exposed ? locks : rules) instanceof Exposed<?> source)) {
            return new Carrier<>(noRollbackFor, DEFAULTS, name == null ? List.of() : ExposedNames.optionsOf(name));
        }
        ExtraOptions options = source.origin.options;
        if ((locks instanceof Exposed && rules instanceof Exposed) || options.equals(DEFAULTS)) {
            return new Carrier<>(noRollbackFor, options, source.droppedOptions());
        }
        if (locks instanceof Exposed || Objects.equals(source.name, name)) {
            throw new IllegalArgumentException("This copy of GlobalTransactionOptions would lose " + options
                    + ". Use the with methods, or pass the original's locks() and a list of its rules to the constructor with nine parameters."
                    + " To reuse only a list, pass List.copyOf(...) of it");
        }
        return new Carrier<>(noRollbackFor, DEFAULTS, options.names());
    }

    /** Returns an accessor's value: an ordinary list, by which the constructor can find the carrier's options again. */
    static <E> List<E> expose(List<E> list, List<?> carrier, @Nullable String name) {
        Carrier<?> origin = (Carrier<?>) carrier;
        return origin.options.equals(DEFAULTS) && origin.dropped.isEmpty()
                ? List.copyOf(list)
                : new Exposed<>(list, origin, name);
    }

    @Nullable
    String exposeName(@Nullable String name) {
        return name == null || equals(DEFAULTS) ? name : ExposedNames.expose(name, names());
    }

    /** Returns the names of the options that are set. */
    private List<String> names() {
        return Stream.of(
                        awaitCompletion == null ? "" : "awaitCompletion",
                        snapshot.isEmpty() ? "" : "snapshot",
                        idempotencyKey == null ? "" : "idempotencyKey",
                        saga ? "saga" : "",
                        resume == null ? "" : "resume")
                .filter(name -> !name.isEmpty())
                .toList();
    }

    /** Omits the key and its arguments, which may be confidential. */
    @Override
    public String toString() {
        return "awaitCompletion=" + awaitCompletion + ", snapshot=" + snapshot + ", idempotencyKey="
                + (idempotencyKey == null ? null : "(set)") + ", saga=" + saga + ", resume=" + resume;
    }

    /** Returns a copy of a record's {@code noRollbackFor} that carries these options instead. */
    <E> List<E> attachTo(List<E> list) {
        List<String> dropped = new ArrayList<>(((Carrier<E>) list).dropped);
        dropped.removeIf(option -> names().contains(option));
        return new Carrier<>(list, this, dropped);
    }

    private static final class Exposed<E> extends AbstractList<E> implements PartialCopy {

        private final List<E> elements;
        private final Carrier<?> origin;
        private final @Nullable String name;

        Exposed(List<E> elements, Carrier<?> origin, @Nullable String name) {
            this.elements = elements;
            this.origin = origin;
            this.name = name;
        }

        @Override
        public List<String> droppedOptions() {
            return List.copyOf(origin.dropped);
        }

        @Override
        public E get(int index) {
            return elements.get(index);
        }

        @Override
        public int size() {
            return elements.size();
        }
    }

    /** Includes the options in its equality and text, and so in those of the enclosing record. */
    private static final class Carrier<E> extends AbstractList<E> {

        private final List<E> elements;
        private final ExtraOptions options;
        private final List<String> dropped;

        Carrier(List<E> elements, ExtraOptions options, List<String> dropped) {
            this.elements = List.copyOf(elements);
            this.options = options;
            this.dropped = dropped;
        }

        @Override
        public E get(int index) {
            return elements.get(index);
        }

        @Override
        public int size() {
            return elements.size();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof List<?> list && elements.equals(list) && options.equals(of(list));
        }

        @Override
        public int hashCode() {
            return elements.hashCode();
        }

        @Override
        public String toString() {
            return options.equals(DEFAULTS) ? elements.toString() : elements + ", " + options;
        }
    }
}
