package dev.concordat.participant;

import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options that are not components of {@link GlobalTransactionOptions}. Another component would break the record
 * patterns of applications, and a record has no other fields. They are therefore attached to one of its lists, whose
 * accessor returns a plain copy.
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

    /** Returns an immutable copy of the list that carries these options. */
    <E> List<E> attachTo(List<E> list) {
        return new Carrier<>(List.copyOf(list), this);
    }

    /** Includes the options in its equality, and so in that of the enclosing record. */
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
    }
}
