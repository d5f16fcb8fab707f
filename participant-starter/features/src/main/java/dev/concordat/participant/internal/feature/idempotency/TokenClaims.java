package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.internal.support.Supertypes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * What a JWT without a subject states about its caller. Hashes of it are stored, so the lists of claims may not change.
 *
 * @param client the id of the OAuth client, if there is one. Several users may share a client
 * @param others the claims that may identify a user
 */
record TokenClaims(String issuer, Optional<String> client, Map<?, ?> others) {

    private static final List<String> CLIENT_IDS = List.of("client_id", "azp", "appid", "cid");

    /** These describe the token or its rights, and not its caller. */
    private static final Set<String> IMPERSONAL =
            Set.of("sub", "iss", "aud", "exp", "nbf", "iat", "jti", "auth_time", "typ", "scope", "scp");

    /** Returns empty for any other principal. The type is matched by name, because its library is optional. */
    static Optional<TokenClaims> ofTokenWithoutSubject(Object principal) {
        return Supertypes.of(principal.getClass())
                .filter(type -> type.getName().equals(Payloads.JWT))
                .findAny()
                .map(type ->
                        (Map<?, ?>) ReflectionUtils.invokeMethod(ClassUtils.getMethod(type, "getClaims"), principal))
                .filter(claims -> text(claims, "sub").isBlank())
                .map(TokenClaims::of);
    }

    private static TokenClaims of(Map<?, ?> claims) {
        Map<?, ?> others = new HashMap<>(claims);
        IMPERSONAL.forEach(others::remove);
        return new TokenClaims(
                text(claims, "iss"),
                CLIENT_IDS.stream()
                        .map(name -> text(claims, name))
                        .filter(id -> !id.isBlank())
                        .findFirst(),
                others);
    }

    private static String text(Map<?, ?> claims, String name) {
        return Objects.toString(claims.get(name), "");
    }
}
