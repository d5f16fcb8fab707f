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

    /** The hash of no parts equals that of no name. */
    private static final KeyOwner GUEST = new KeyOwner(Fingerprint.hash(Stream.empty()), null);

    static KeyOwner of(Users.User user, Entities entities) {
        return switch (user) {
            case Users.Guest _ -> GUEST;
            case Users.Named(String name) -> new KeyOwner(Fingerprint.hash(Stream.of(name)), null);
            case Users.Unnamed(Object principal) -> ofUnnamed(principal, entities);
        };
    }

    private static KeyOwner ofUnnamed(Object principal, Entities entities) {
        return new KeyOwner(
                new ValueGraph(Collections.singletonList(principal), entities, false).hash(field -> true),
                principal.getClass().getName());
    }

    /**
     * Throws unless this user may have a result that does not state whose it is. Such a result is a guest's in an application
     * without users, and otherwise may be anyone's.
     */
    void requireMatchOfUnknownOwner() {
        if (!equals(GUEST)) {
            throw new IllegalStateException("This call has not committed, because its idempotency key was already used,"
                    + " and an older starter has not stored whether by this user. Check whether the earlier call"
                    + " was this user's, and if not, use another key");
        }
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
        if (equals(GUEST) || other.equals(GUEST)) {
            return true;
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
