package dev.concordat.participant.internal.feature.lock;

import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.CompletionLock;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Names the locks that tie a timed lock to a global transaction (ADR 68). All versions of the starter must derive the same names.
 * They are hashed, because a transaction id must not be disclosed.
 */
final class AuxiliaryLocks {

    private AuxiliaryLocks() {}

    /** A transaction lock at the transaction's own cluster, which becomes free when the transaction has finished or is suspended. */
    static LockName completion(TransactionId transaction) {
        return name(CompletionLock.PREFIX, transaction.value());
    }

    /** A timed lock that excludes the threads and services of one transaction from each other. */
    static LockName mutex(TransactionId transaction, LockName lock) {
        return name("concordat:mutex:", transaction.value() + lock.value());
    }

    /** A timed lock that exists while the release of {@code lock} is deferred for the transaction. */
    static LockName marker(TransactionId transaction, LockName lock) {
        return name("concordat:deferred:", transaction.value() + lock.value());
    }

    private static LockName name(String prefix, String key) {
        return new LockName(prefix + UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)));
    }
}
