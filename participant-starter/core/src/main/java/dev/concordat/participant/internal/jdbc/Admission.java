package dev.concordat.participant.internal.jdbc;

import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/** Says whether another branch can be prepared, and ended. Cheap: it is asked for each branch. Thread-safe. */
@FunctionalInterface
public interface Admission {

    /** Why no branch of the transaction may begin now, with what to do about it; null if one may. */
    @Nullable
    String refusal(TransactionId transaction);
}
