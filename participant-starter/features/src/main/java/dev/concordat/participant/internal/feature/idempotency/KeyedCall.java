package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.IdempotencyKeyReusedException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a call with an idempotency key.
 *
 * @param owner null for the application's own work, or if all users share the key
 * @param origin null if the operation has an explicit name
 */
record KeyedCall(
        String operation,
        String key,
        @Nullable KeyOwner owner,
        Fingerprint arguments,
        @Nullable Origin origin,
        Origins origins) {

    /** Returns the id of the {@linkplain KeyTable common row}, and then that of the personal row if the call has an owner. */
    List<String> rowIds(String participant) {
        String common = Fingerprint.hash(Stream.of(participant, operation, key));
        return owner == null
                ? List.of(common)
                : List.of(common, Fingerprint.hash(Stream.of(participant, operation, key, owner.hash())));
    }

    String argumentsHash() {
        return arguments.column();
    }

    /** Returns what is stored with the result, for comparing later calls. */
    StoredResults.Request request() {
        return new StoredResults.Request(arguments.afterCall(), arguments.fieldNames(), origin, owner);
    }

    /** Whether the row has the result of another user. One without an owner matches every caller. */
    boolean isOfAnotherUser(KeyTable.Row row) {
        if (owner == null || row.result() == null) {
            return false;
        }
        StoredResults.Request first = StoredResults.request(row.result());
        return first != null && first.owner() != null && owner.differsFrom(first.owner());
    }

    /** Rejects this call unless it repeats the one that has the key. */
    void requireRepeatOf(KeyTable.Row row) {
        StoredResults.Request first = row.result() == null ? null : StoredResults.request(row.result());
        if (first != null && first.origin() != null && origin != null && origins.differ(first.origin(), origin)) {
            throw new IllegalStateException("The idempotency key of a call in " + origin.describe()
                    + " was already used by another operation, in "
                    + first.origin().describe()
                    + ", so this call has not committed. Operations without a name share their keys. Give each its own name"
                    + " with withName(...) or @GlobalTransactional(name = ...). For beans of one class, put a name"
                    + " in the key, as in \"channel + ':' + #id\"");
        }
        if (!(first == null ? arguments.matchesColumn(row.argumentsHash()) : arguments.matches(first))) {
            throw new IdempotencyKeyReusedException(row.transaction(), operation);
        }
    }
}
