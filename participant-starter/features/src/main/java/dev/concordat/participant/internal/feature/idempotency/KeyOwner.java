package dev.concordat.participant.internal.feature.idempotency;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The user to whom a key belongs. It is stored with the result, so the format may not change.
 *
 * @param hash of the user's name, of a token's client, or of the principal's fields
 * @param unnamedType the class of a principal that has no name
 * @param claims the hash of the other claims of a JWT without a subject, which may or may not show another user of its client
 */
record KeyOwner(
        String hash, @Nullable String unnamedType, @Nullable String claims) {

    private static final String REMEDY = "Let the principal implement Principal or UserDetails, give a JWT a subject or"
            + " set its principal claim name, or set sharedIdempotencyKey = true and put the user's id in the key";

    /** The hash of no parts equals that of no name. */
    private static final KeyOwner GUEST = new KeyOwner(Fingerprint.hash(Stream.empty()), null, null);

    /** What releases before 0.13.0 have stored for every JWT without a subject. */
    private static final String ANY_TOKEN = Fingerprint.hash(Stream.of(SimpleValues.ABSENT));

    static KeyOwner of(Users.User user, Entities entities) {
        return switch (user) {
            case Users.Guest _ -> GUEST;
            case Users.Named(String name) -> new KeyOwner(Fingerprint.hash(Stream.of(name)), null, null);
            case Users.Unnamed(Object principal) -> ofUnnamed(principal, entities);
        };
    }

    private static KeyOwner ofUnnamed(Object principal, Entities entities) {
        String type = principal.getClass().getName();
        Optional<TokenClaims> token = TokenClaims.ofTokenWithoutSubject(principal);
        Object identity = token.<Object>map(TokenClaims::others).orElse(principal);
        ValueGraph graph = new ValueGraph(List.of(identity), entities, false);
        if (!graph.identifiesCaller()) {
            throw new IllegalStateException("A call with an idempotency key has not run, because its principal " + type
                    + " does not show who the caller is, and another caller would get its result. " + REMEDY);
        }
        String hash = graph.hash(field -> true);
        return token.flatMap(claims -> claims.client().map(client -> Stream.of(claims.issuer(), client)))
                .map(client -> new KeyOwner(Fingerprint.hash(client), null, hash))
                .orElseGet(() -> new KeyOwner(hash, type, token.isPresent() ? hash : null));
    }

    /**
     * Returns whether these are two users.
     *
     * @throws IllegalStateException if they may be one user, whose work must not run twice
     */
    boolean differsFrom(KeyOwner other) {
        if (claims != null && other.hash.equals(ANY_TOKEN)) {
            return false;
        }
        if (hash.equals(other.hash)) {
            if (!Objects.equals(claims, other.claims)) {
                throw ambiguous(Payloads.JWT);
            }
            return false;
        }
        String unnamed = unnamedType == null ? other.unnamedType : unnamedType;
        if (unnamed != null && !equals(GUEST) && !other.equals(GUEST)) {
            throw ambiguous(unnamed);
        }
        return true;
    }

    private static IllegalStateException ambiguous(String type) {
        return new IllegalStateException("This call has not committed, because its idempotency key was already used,"
                + " and the principal " + type + " has no name that shows whether by the same user. " + REMEDY);
    }
}
