package dev.concordat.participant.internal.web;

import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the instance of this participant that holds a global transaction's local transaction open. */
public interface Holders {

    /** For an instance that holds no transactions and knows no other instances. */
    Holders NONE = new Holders() {
        @Override
        public boolean mayHold() {
            return false;
        }

        @Override
        public boolean isHere(TransactionId transaction) {
            return false;
        }

        @Override
        public Optional<Holder> elsewhere(TransactionId transaction) {
            return Optional.empty();
        }
    };

    /**
     * Another instance of this participant.
     *
     * @param base the URL of its application, without a trailing slash; null if unknown
     */
    record Holder(String instance, @Nullable URI base) {}

    /** Returns whether this participant keeps local transactions open even if the caller did not request it. */
    boolean mayHold();

    /** Returns whether this instance holds the transaction. */
    boolean isHere(TransactionId transaction);

    /**
     * Returns the other instance that holds the transaction, if any. Queries the databases, because the transaction may
     * have just begun.
     */
    Optional<Holder> elsewhere(TransactionId transaction);

    /** Records that the holder responded at its URL. */
    default void isReached(Holder holder) {}
}
