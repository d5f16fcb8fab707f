package dev.concordat.coordinator.security;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates the callers of this node ({@code concordat.security}). With no tokens configured, every caller may do
 * everything, which is meant for loopback only. Otherwise each request needs a token: either a named principal's, which
 * grants its assigned roles, or a shared one. If client certificates are enabled, a certificate is accepted instead.
 * Thread-safe.
 */
public final class AccessRules {

    private final byte @Nullable [] token;
    private final byte @Nullable [] operatorToken;
    private final List<Bearers> named;
    private final @Nullable CertificateRules certificates;

    /**
     * Creates the rules.
     *
     * @param token the token shared by non-operators, or null
     * @param operatorToken the token shared by operators, or null
     * @param named the sources in which the tokens of named principals are looked up, in order
     * @param certificates null if client certificates are not requested
     */
    public AccessRules(
            @Nullable String token,
            @Nullable String operatorToken,
            List<Bearers> named,
            @Nullable CertificateRules certificates) {
        this.token = bytes(token);
        this.operatorToken = bytes(operatorToken);
        this.named = List.copyOf(named);
        this.certificates = certificates;
    }

    /** Whether every caller needs a token or a certificate. */
    public boolean asksWhoItIs() {
        return token != null || hasPrincipals();
    }

    /** Whether callers can have names, and so have transactions that other callers must not see or decide. */
    public boolean hasPrincipals() {
        return !named.isEmpty() || certificates != null;
    }

    /**
     * Returns the caller, or null if the request must be rejected.
     *
     * @throws UnprovenException if the token cannot be verified now
     */
    public @Nullable Caller callerOf(Credentials credentials) {
        String shown = credentials.token();
        String address = credentials.address();
        if (matches(operatorToken, shown)) {
            return Caller.unnamedOperator("operator", address);
        }
        if (!asksWhoItIs()) {
            return operatorToken == null
                    ? Caller.unnamedOperator("anyone", address)
                    : Caller.unnamed("anyone", address);
        }
        if (matches(token, shown)) {
            return Caller.unnamed("caller", address);
        }
        Caller named = named(shown);
        return named == null && certificates != null && credentials.certificate() != null
                ? certificates.callerOf(credentials.certificate())
                : named;
    }

    private @Nullable Caller named(@Nullable String shown) {
        if (shown == null) {
            return null;
        }
        for (Bearers bearers : named) {
            Caller caller = bearers.callerOf(shown);
            if (caller != null) {
                return caller;
            }
        }
        return null;
    }

    /** Compares in constant time. */
    private static boolean matches(byte @Nullable [] expected, @Nullable String shown) {
        return expected != null
                && shown != null
                && MessageDigest.isEqual(expected, shown.getBytes(StandardCharsets.UTF_8));
    }

    private static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }
}
