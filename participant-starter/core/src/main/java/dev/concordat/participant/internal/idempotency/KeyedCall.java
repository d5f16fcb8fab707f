package dev.concordat.participant.internal.idempotency;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.IdempotencyKeyReusedException;
import java.util.Objects;

/** Identifies a call with an idempotency key. */
record KeyedCall(String operation, String key, String argumentsHash) {

    static KeyedCall of(GlobalTransactionOptions options) {
        return new KeyedCall(
                Objects.requireNonNullElse(options.name(), ""),
                Objects.requireNonNull(options.idempotencyKey()),
                Fingerprint.of(options.idempotencyArguments()));
    }

    void requireSameArguments(KeyTable.Row row) {
        if (!row.argumentsHash().equals(argumentsHash)) {
            throw new IdempotencyKeyReusedException(row.transaction(), operation);
        }
    }
}
