package dev.concordat.participant.internal.transaction.incoming;

import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.branch.HolderList;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the instance of this participant that holds a global transaction's local transaction open. */
public interface HolderLocator {

    /** Follows the application's base URL in an instance's registered URL. Readers remove it; nothing is served there. */
    String URL_SUFFIX = "/concordat";

    /**
     * Another instance of this participant.
     *
     * @param base the URL of its application, without a trailing slash; null if unknown
     */
    record Holder(String instance, @Nullable URI base) {}

    /** Returns whether this instance holds the transaction. */
    boolean isHeldLocally(TransactionId transaction);

    /**
     * Returns the other instance that holds the transaction, if any. Queries the databases, because the transaction may
     * have just begun.
     */
    Optional<Holder> findRemoteHolder(TransactionId transaction);

    /** Like {@link #findRemoteHolder(TransactionId)}, but may skip an unreachable database if the caller's list allows that. */
    default Optional<Holder> findRemoteHolder(TransactionId transaction, HolderList list) {
        return findRemoteHolder(transaction);
    }

    /** Returns the instance that must handle this call, or empty if this one may. */
    default Optional<Holder> findOtherHolder(TransactionHeader header, CallParameters parameters) {
        boolean mayBeHeld = header.prepare() == PrepareMode.ON_REQUEST;
        HolderList list = parameters.holderList();
        if (!mayBeHeld || (list != null && isOnlyCandidate(list)) || isHeldLocally(header.transaction())) {
            return Optional.empty();
        }
        return list == null ? findRemoteHolder(header.transaction()) : findRemoteHolder(header.transaction(), list);
    }

    /** Returns whether the caller's list shows that no other instance holds the transaction. */
    default boolean isOnlyCandidate(HolderList list) {
        return false;
    }

    /** Returns the holder if the caller's list names exactly one, and that is another instance. It may have stopped since. */
    default Optional<Holder> findListedHolder(HolderList list) {
        return Optional.empty();
    }

    /** Returns whether this instance has held the transaction, and remembers why it ended. */
    default boolean hasEndedLocally(TransactionId transaction) {
        return false;
    }

    /** Returns the instance with this name. */
    default Holder findInstance(String instance) {
        return new Holder(instance, null);
    }

    /** Records that the holder responded at its URL. */
    default void markReachable(Holder holder) {}
}
