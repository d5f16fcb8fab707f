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
    private final List<TokenAuthenticator> authenticators;
    private final @Nullable CertificateRules certificates;

    /**
     * Creates the rules.
     *
     * @param token the token shared by non-operators, or null
     * @param operatorToken the token shared by operators, or null
     * @param authenticators the sources in which the tokens of named principals are looked up, in order
     * @param certificates null if client certificates are not requested
     */
    public AccessRules(
            @Nullable String token,
            @Nullable String operatorToken,
            List<TokenAuthenticator> authenticators,
            @Nullable CertificateRules certificates) {
        this.token = bytes(token);
        this.operatorToken = bytes(operatorToken);
        this.authenticators = List.copyOf(authenticators);
        this.certificates = certificates;
    }

    /** Whether every caller needs a token or a certificate. */
    public boolean requiresAuthentication() {
        return token != null || hasPrincipals();
    }

    /** Whether callers can have names, and so have transactions that other callers must not see or decide. */
    public boolean hasPrincipals() {
        return !authenticators.isEmpty() || certificates != null;
    }

    /**
     * Returns the caller, or null if the request must be rejected.
     *
     * @throws TokenUnverifiableException if the token cannot be verified now
     */
    public @Nullable Caller authenticate(Credentials credentials) {
        String presented = credentials.token();
        String address = credentials.address();
        if (matches(operatorToken, presented)) {
            return Caller.unnamedOperator("operator", address);
        }
        if (!requiresAuthentication()) {
            return operatorToken == null
                    ? Caller.unnamedOperator(Caller.ANYONE, address)
                    : Caller.unnamed(Caller.ANYONE, address);
        }
        if (matches(token, presented)) {
            return Caller.unnamed("caller", address);
        }
        Caller caller = authenticateToken(presented);
        return caller == null && certificates != null && credentials.certificate() != null
                ? certificates.callerOf(credentials.certificate())
                : caller;
    }

    private @Nullable Caller authenticateToken(@Nullable String presented) {
        if (presented == null) {
            return null;
        }
        for (TokenAuthenticator authenticator : authenticators) {
            Caller caller = authenticator.authenticate(presented);
            if (caller != null) {
                return caller;
            }
        }
        return null;
    }

    /** Compares in constant time. */
    private static boolean matches(byte @Nullable [] expected, @Nullable String presented) {
        return expected != null
                && presented != null
                && MessageDigest.isEqual(expected, presented.getBytes(StandardCharsets.UTF_8));
    }

    private static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }
}
