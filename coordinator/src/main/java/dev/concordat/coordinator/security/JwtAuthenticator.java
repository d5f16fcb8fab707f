package dev.concordat.coordinator.security;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import java.net.MalformedURLException;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.security.oauth2.jose.jws.SignatureAlgorithm;
import org.springframework.security.oauth2.jwt.BadJwtException;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.jwt.JwtAudienceValidator;
import org.springframework.security.oauth2.jwt.JwtClaimNames;
import org.springframework.security.oauth2.jwt.JwtClaimValidator;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.security.oauth2.jwt.JwtIssuerValidator;
import org.springframework.security.oauth2.jwt.JwtTypeValidator;
import org.springframework.security.oauth2.jwt.JwtValidators;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;

/**
 * Verifies that JSON Web Tokens are signed by the authorization server, issued for this cluster and not expired. The
 * server's keys are fetched for the first token, and kept for a while if the server is unreachable. Thread-safe.
 */
public final class JwtAuthenticator implements TokenAuthenticator {

    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_KEYS_BYTES = 256 * 1024;
    private static final Duration OUTAGE_TOLERANCE = Duration.ofHours(12);
    private static final int MAX_TOKEN_LENGTH = 16_384;
    private static final int MAX_PRINCIPAL_LENGTH = 200;

    private final JwtDecoder decoder;
    private final Claims claims;

    /**
     * The mapping from a token's claims to a caller.
     *
     * @param principal the claim with the principal's name
     * @param roles the claim with the roles, or the dotted path to a nested claim
     * @param names the server's names for the roles
     */
    public record Claims(String principal, String roles, Map<String, Role> names) {

        public Claims {
            names = Map.copyOf(names);
        }
    }

    JwtAuthenticator(JwtDecoder decoder, Claims claims) {
        this.decoder = decoder;
        this.claims = claims;
    }

    /**
     * Creates a verifier that trusts one server.
     *
     * @param keys the URL of its JWK set
     */
    public static JwtAuthenticator of(String issuer, URI keys, String audience, Claims claims) {
        NimbusJwtDecoder decoder = NimbusJwtDecoder.withJwkSource(source(keys))
                .jwsAlgorithms(accepted -> accepted.addAll(List.of(SignatureAlgorithm.values())))
                .build();
        JwtTypeValidator type = new JwtTypeValidator("JWT", "at+jwt");
        type.setAllowEmpty(true);
        decoder.setJwtValidator(JwtValidators.createDefaultWithValidators(List.of(
                type,
                new JwtIssuerValidator(issuer),
                new JwtAudienceValidator(audience),
                new JwtClaimValidator<>(JwtClaimNames.EXP, Objects::nonNull))));
        return new JwtAuthenticator(decoder, claims);
    }

    private static JWKSource<SecurityContext> source(URI keys) {
        try {
            int millis = Math.toIntExact(FETCH_TIMEOUT.toMillis());
            return JWKSourceBuilder.<SecurityContext>create(
                            keys.toURL(), new DefaultResourceRetriever(millis, millis, MAX_KEYS_BYTES))
                    .retrying(true)
                    .outageTolerant(OUTAGE_TOLERANCE.toMillis())
                    .build();
        } catch (MalformedURLException e) {
            throw new IllegalArgumentException("not a JWK set URL: " + keys, e);
        }
    }

    @Override
    public @Nullable Caller authenticate(String token) {
        if (token.length() > MAX_TOKEN_LENGTH
                || token.chars().filter(c -> c == '.').count() != 2) {
            return null;
        }
        try {
            return caller(decoder.decode(token));
        } catch (BadJwtException refused) {
            return null;
        } catch (JwtException failure) {
            if (failure.getCause() instanceof KeySourceException) {
                throw new TokenUnverifiableException("the keys of the authorization server are unavailable", failure);
            }
            return null;
        }
    }

    private @Nullable Caller caller(Jwt jwt) {
        Object name = jwt.getClaims().get(claims.principal());
        boolean usable = name instanceof String text
                && !text.isBlank()
                && text.length() <= MAX_PRINCIPAL_LENGTH
                && text.chars().noneMatch(Character::isISOControl);
        return usable ? Caller.named(String.valueOf(name), roles(jwt)) : null;
    }

    private Set<Role> roles(Jwt jwt) {
        Set<Role> roles = EnumSet.noneOf(Role.class);
        claimValues(claim(jwt.getClaims(), claims.roles()))
                .map(claims.names()::get)
                .filter(Objects::nonNull)
                .forEach(roles::add);
        return roles;
    }

    /** Looks up a claim by its full name first, because claim names that are URLs contain dots. */
    private static @Nullable Object claim(Map<?, ?> claimMap, String path) {
        int dot = path.indexOf('.');
        if (claimMap.containsKey(path) || dot < 0) {
            return claimMap.get(path);
        }
        return claimMap.get(path.substring(0, dot)) instanceof Map<?, ?> inner
                ? claim(inner, path.substring(dot + 1))
                : null;
    }

    private static Stream<String> claimValues(@Nullable Object claim) {
        if (claim instanceof String text) {
            return Arrays.stream(text.split(" "));
        }
        return claim instanceof Collection<?> values ? values.stream().map(String::valueOf) : Stream.empty();
    }
}
