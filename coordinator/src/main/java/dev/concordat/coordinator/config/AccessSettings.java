package dev.concordat.coordinator.config;

import dev.concordat.coordinator.security.AccessRules;
import dev.concordat.coordinator.security.CertificateRules;
import dev.concordat.coordinator.security.JwtAuthenticator;
import dev.concordat.coordinator.security.RateLimit;
import dev.concordat.coordinator.security.SecretFile;
import dev.concordat.coordinator.security.TokenAuthenticator;
import dev.concordat.coordinator.security.TokenFile;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Validates {@code concordat.security}. Every error is a {@link InvalidConfigurationException} that contains no token. */
final class AccessSettings {

    private static final int MIN_TOKEN_LENGTH = 16;

    private final ConcordatProperties.Security security;

    AccessSettings(ConcordatProperties.Security security) {
        this.security = security;
    }

    /**
     * Builds the access rules.
     *
     * @param clientAuth whether the server requests client certificates
     */
    AccessRules rules(boolean clientAuth) {
        List<TokenAuthenticator> authenticators = new ArrayList<>();
        if (security.tokenFile() != null) {
            authenticators.add(tokenFile(security.tokenFile()));
        }
        JwtAuthenticator jwt = new JwtSettings(security.jwt()).authenticator();
        if (jwt != null) {
            authenticators.add(jwt);
        }
        return new AccessRules(
                token("concordat.security.token", security.token()),
                token("concordat.security.operator-token", security.operatorToken()),
                authenticators,
                certificates(clientAuth));
    }

    /** Returns the source of the token that is sent to participants; null if none is configured. */
    @Nullable
    Supplier<String> participantToken() {
        String property = "concordat.security.participant-token";
        String token = token(property, security.participantToken());
        String file = security.participantTokenFile();
        if (file == null) {
            return token == null ? null : () -> token;
        }
        if (token != null) {
            throw new InvalidConfigurationException(
                    property + "-file", property + " is set as well", "Leave one of them out");
        }
        try {
            return SecretFile.open(Path.of(file));
        } catch (IllegalArgumentException unusable) {
            throw new InvalidConfigurationException(
                    property + "-file",
                    "'" + file + "' cannot be used: " + unusable.getMessage(),
                    "Write the token into that file, and nothing else");
        }
    }

    RateLimit rateLimit() {
        if (security.rateLimit() < 0) {
            throw new InvalidConfigurationException(
                    "concordat.security.rate-limit",
                    "it must not be negative",
                    "Set the requests per second allowed for each caller, or 0 for no limit");
        }
        return new RateLimit(security.rateLimit());
    }

    private static TokenFile tokenFile(String name) {
        try {
            return TokenFile.open(Path.of(name));
        } catch (InvalidPathException malformed) {
            throw tokenFileError(name, "it is not a path: " + malformed.getReason());
        } catch (IllegalArgumentException unusable) {
            throw tokenFileError(name, String.valueOf(unusable.getMessage()));
        }
    }

    private static InvalidConfigurationException tokenFileError(String name, String problem) {
        return new InvalidConfigurationException(
                "concordat.security.token-file",
                "'" + name + "' cannot be used: " + problem,
                "Write on each line a principal, its roles (client, participant, operator, viewer; with commas between"
                        + " several) and a token of at least 16 characters, such as: alice operator"
                        + " 64-random-hexadecimal-digits");
    }

    private @Nullable CertificateRules certificates(boolean clientAuth) {
        ConcordatProperties.Certificates configured = security.certificates();
        if (!clientAuth) {
            if (configured.operators().isEmpty() && configured.viewers().isEmpty()) {
                return null;
            }
            throw new InvalidConfigurationException(
                    "concordat.security.certificates",
                    "it identifies callers by their certificates, but client certificates are not requested",
                    "Set server.ssl.client-auth to want, and server.ssl.bundle to a bundle that trusts the"
                            + " clients' CA");
        }
        try {
            return new CertificateRules(configured.operators(), configured.viewers());
        } catch (IllegalArgumentException malformed) {
            throw new InvalidConfigurationException(
                    "concordat.security.certificates",
                    String.valueOf(malformed.getMessage()),
                    "Use the common name (CN) of the certificate");
        }
    }

    private static @Nullable String token(String property, @Nullable String token) {
        if (token != null
                && (token.length() < MIN_TOKEN_LENGTH || !token.chars().allMatch(c -> c > ' ' && c <= '~'))) {
            throw new InvalidConfigurationException(
                    property,
                    "the token is too short or holds spaces or characters beyond ASCII",
                    "Use at least " + MIN_TOKEN_LENGTH
                            + " printable ASCII characters without spaces, better 32 random ones");
        }
        return token;
    }
}
