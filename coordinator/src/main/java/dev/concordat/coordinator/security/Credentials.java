package dev.concordat.coordinator.security;

import org.jspecify.annotations.Nullable;

/**
 * The credentials of a request. Only {@link AccessRules} evaluates them.
 *
 * @param token the unverified bearer token
 * @param certificate the name in the client certificate, which the connection has verified; null if there is none
 * @param address the request's remote address
 */
public record Credentials(@Nullable String token, @Nullable String certificate, String address) {

    private static final String SCHEME = "Bearer ";

    /**
     * Extracts the credentials from a request's headers and connection.
     *
     * @param authorization the {@code Authorization} header
     */
    public static Credentials of(@Nullable String authorization, @Nullable String certificate, String address) {
        if (authorization == null || !authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return new Credentials(null, certificate, address);
        }
        return new Credentials(authorization.substring(SCHEME.length()).strip(), certificate, address);
    }

    @Override
    public String toString() {
        return "Credentials[certificate=" + certificate + ", address=" + address + ", token not shown]";
    }
}
