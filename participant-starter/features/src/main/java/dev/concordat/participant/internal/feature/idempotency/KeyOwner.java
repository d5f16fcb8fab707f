package dev.concordat.participant.internal.feature.idempotency;

import java.util.Collections;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The user to whom a key belongs. It is stored with the result, so the format may not change.
 *
 * @param hash of the user's name, or of the principal's fields
 * @param unnamedType the class of a principal that has no name
 */
record KeyOwner(String hash, @Nullable String unnamedType) {

    static KeyOwner of(Users.User user, Entities entities) {
        if (user instanceof Users.Named named) {
            return new KeyOwner(Fingerprint.hash(Stream.of(named.name())), null);
        }
        Object principal = ((Users.Unnamed) user).principal();
        return new KeyOwner(
                new ValueGraph(Collections.singletonList(principal), entities, false).hash(field -> true),
                principal.getClass().getName());
    }

    /**
     * Returns whether these are two users.
     *
     * @throws IllegalStateException if they may be one user, whose work must not run twice
     */
    boolean differsFrom(KeyOwner other) {
        if (hash.equals(other.hash)) {
            return false;
        }
        String unnamed = unnamedType == null ? other.unnamedType : unnamedType;
        if (unnamed != null) {
            throw new IllegalStateException("This call has not committed, because its idempotency key was already used,"
                    + " and the principal " + unnamed + " has no name that shows whether by the same user. Let it"
                    + " implement Principal or UserDetails, or set sharedIdempotencyKey = true and put the user's id"
                    + " in the key");
        }
        return true;
    }
}
