package dev.concordat.coordinator.config;

import dev.concordat.coordinator.security.JwtBearers;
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
    JwtBearers bearers() {
        if (jwt.issuer() == null && jwt.jwkSetUri() == null && jwt.audience() == null) {
            return null;
        }
        String issuer = given("issuer", jwt.issuer(), "the issuer, as in the iss claim of its tokens");
        String keys = given("jwk-set-uri", jwt.jwkSetUri(), "the URL at which the server publishes its keys");
        String audience = given(
                "audience",
                jwt.audience(),
                "the required value of the aud claim, so that tokens for other services are rejected");
        return JwtBearers.of(
                issuer,
                keyAddress(keys),
                audience,
                new JwtBearers.Claims(jwt.principalClaim(), jwt.rolesClaim(), roles()));
    }

    private static String given(String property, @Nullable String value, String meaning) {
        if (value == null || value.isBlank()) {
            throw new ConfigurationFault(
                    PREFIX + property,
                    "it is not set, and tokens of an authorization server cannot be verified without it",
                    "Set it to " + meaning + ", or leave out all of concordat.security.jwt");
        }
        return value;
    }

    /** Requires HTTPS except on loopback, because an attacker who can change the keys in transit can forge tokens. */
    private static URI keyAddress(String text) {
        try {
            URI address = URI.create(text);
            String host = address.getHost();
            if (host != null
                    && ("https".equals(address.getScheme())
                            || ("http".equals(address.getScheme())
                                    && Loopback.ofThisMachine().isLoopback(host)))) {
                return address;
            }
        } catch (IllegalArgumentException malformed) {
            // Reported below.
        }
        throw new ConfigurationFault(
                PREFIX + "jwk-set-uri",
                "'" + text + "' is not an https address",
                "Write the address that the server's /.well-known/openid-configuration has as jwks_uri");
    }

    private Map<String, Role> roles() {
        ConcordatProperties.RoleNames names = jwt.roles();
        Map<String, Role> roles = new LinkedHashMap<>();
        name(roles, names.client(), Role.CLIENT);
        name(roles, names.participant(), Role.PARTICIPANT);
        name(roles, names.operator(), Role.OPERATOR);
        name(roles, names.viewer(), Role.VIEWER);
        return roles;
    }

    private static void name(Map<String, Role> roles, String name, Role role) {
        Role other = roles.putIfAbsent(name, role);
        if (other != null) {
            throw new ConfigurationFault(
                    PREFIX + "roles." + role.wireName(),
                    "'" + name + "' is the name of the role " + other.wireName() + " too",
                    "Give each role a name of its own");
        }
    }
}
