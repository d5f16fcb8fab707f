package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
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
     * Returns the options for a record with these components. A copy keeps them. Another operation that only reuses rules
     * must not get them, because a foreign key would skip its work.
     *
     * @throws IllegalArgumentException if the call could be either
     */
    static ExtraOptions forConstructor(
            @Nullable String name, List<?> rollbackFor, List<?> noRollbackFor, List<?> locks) {
        List<?> rules = rollbackFor instanceof Exposed ? rollbackFor : noRollbackFor;
        if (locks instanceof Exposed<?> source && rules instanceof Exposed) {
            return source.options;
        }
        if ((locks instanceof Exposed ? locks : rules) instanceof Exposed<?> source
                && (locks instanceof Exposed || Objects.equals(source.name, name))) {
            throw new IllegalArgumentException("This copy of GlobalTransactionOptions would lose " + source.options
                    + ". Use the with methods, or pass the original's locks() and a list of its rules to the constructor with nine parameters."
                    + " To reuse only a list, pass List.copyOf(...) of it");
        }
        return of(noRollbackFor);
    }

    /** Returns an accessor's value: an ordinary list, by which the constructor can find these options again. */
    <E> List<E> expose(List<E> list, @Nullable String name) {
        return equals(DEFAULTS) ? List.copyOf(list) : new Exposed<>(list, this, name);
    }

    /** Omits the key and its arguments, which may be confidential. */
    @Override
    public String toString() {
        return "awaitCompletion=" + awaitCompletion + ", snapshot=" + snapshot + ", idempotencyKey="
                + (idempotencyKey == null ? null : "(set)") + ", saga=" + saga + ", resume=" + resume;
    }

    /** Returns an immutable copy of the list that carries these options. */
    <E> List<E> attachTo(List<E> list) {
        return new Carrier<>(List.copyOf(list), this);
    }

    private static final class Exposed<E> extends AbstractList<E> {

        private final List<E> elements;
        private final ExtraOptions options;
        private final @Nullable String name;

        Exposed(List<E> elements, ExtraOptions options, @Nullable String name) {
            this.elements = elements;
            this.options = options;
            this.name = name;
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

        Carrier(List<E> elements, ExtraOptions options) {
            this.elements = elements;
            this.options = options;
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
