package dev.concordat.coordinator.config;

import dev.concordat.coordinator.security.JwtAuthenticator;
import dev.concordat.coordinator.security.Role;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Validates {@code concordat.security.jwt}. Its properties without a default must be either all set or all unset. */
final class JwtSettings {

    private static final String PREFIX = "concordat.security.jwt.";

    private final ConcordatProperties.Jwt jwt;

    JwtSettings(ConcordatProperties.Jwt jwt) {
        this.jwt = jwt;
    }

    /** Returns the JWT verifier, or null if JWTs are not configured. */
    @Nullable
    JwtAuthenticator authenticator() {
        if (jwt.issuer() == null && jwt.jwkSetUri() == null && jwt.audience() == null) {
            return null;
        }
        String issuer = required("issuer", jwt.issuer(), "the issuer, as in the iss claim of its tokens");
        String keys = required("jwk-set-uri", jwt.jwkSetUri(), "the URL at which the server publishes its keys");
        String audience = required(
                "audience",
                jwt.audience(),
                "the required value of the aud claim, so that tokens for other services are rejected");
        return JwtAuthenticator.of(
                issuer,
                jwkSetUri(keys),
                audience,
                new JwtAuthenticator.Claims(jwt.principalClaim(), jwt.rolesClaim(), roles()));
    }

    private static String required(String property, @Nullable String value, String description) {
        if (value == null || value.isBlank()) {
            throw new InvalidConfigurationException(
                    PREFIX + property,
                    "it is not set, and tokens of an authorization server cannot be verified without it",
                    "Set it to " + description + ", or leave out all of concordat.security.jwt");
        }
        return value;
    }

    /** Requires HTTPS except on loopback, because an attacker who can change the keys in transit can forge tokens. */
    private static URI jwkSetUri(String text) {
        try {
            URI address = URI.create(text);
            String host = address.getHost();
            if (host != null
                    && ("https".equals(address.getScheme())
                            || ("http".equals(address.getScheme())
                                    && Loopback.system().isLoopback(host)))) {
                return address;
            }
        } catch (IllegalArgumentException malformed) {
            // Reported below.
        }
        throw new InvalidConfigurationException(
                PREFIX + "jwk-set-uri",
                "'" + text + "' is not an https address",
                "Write the address that the server's /.well-known/openid-configuration has as jwks_uri");
    }

    private Map<String, Role> roles() {
        ConcordatProperties.RoleNames names = jwt.roles();
        Map<String, Role> roles = new LinkedHashMap<>();
        addRole(roles, names.client(), Role.CLIENT);
        addRole(roles, names.participant(), Role.PARTICIPANT);
        addRole(roles, names.operator(), Role.OPERATOR);
        addRole(roles, names.viewer(), Role.VIEWER);
        return roles;
    }

    private static void addRole(Map<String, Role> roles, String name, Role role) {
        Role other = roles.putIfAbsent(name, role);
        if (other != null) {
            throw new InvalidConfigurationException(
                    PREFIX + "roles." + role.wireName(),
                    "'" + name + "' is the name of the role " + other.wireName() + " too",
                    "Give each role a name of its own");
        }
    }
}
