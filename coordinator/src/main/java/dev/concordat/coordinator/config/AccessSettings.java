package dev.concordat.coordinator.config;

import dev.concordat.coordinator.security.AccessRules;
import dev.concordat.coordinator.security.Bearers;
import dev.concordat.coordinator.security.CertificateRules;
import dev.concordat.coordinator.security.JwtBearers;
import dev.concordat.coordinator.security.RateLimit;
import dev.concordat.coordinator.security.SecretFile;
import dev.concordat.coordinator.security.TokenFile;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Validates {@code concordat.security}. Every error is a {@link ConfigurationFault} that contains no token. */
final class AccessSettings {

    private static final int SHORTEST_TOKEN = 8;

    private final ConcordatProperties.Security security;

    AccessSettings(ConcordatProperties.Security security) {
        this.security = security;
    }

    /**
     * Builds the access rules.
     *
     * @param knowsClients whether the server requests client certificates
     */
    AccessRules rules(boolean knowsClients) {
        List<Bearers> named = new ArrayList<>();
        if (security.tokenFile() != null) {
            named.add(tokenFile(security.tokenFile()));
        }
        JwtBearers jwt = new JwtSettings(security.jwt()).bearers();
        if (jwt != null) {
            named.add(jwt);
        }
        return new AccessRules(
                token("concordat.security.token", security.token()),
                token("concordat.security.operator-token", security.operatorToken()),
                named,
                certificates(knowsClients));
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
            throw new ConfigurationFault(property + "-file", property + " is set as well", "Leave one of them out");
        }
        try {
            return SecretFile.open(Path.of(file));
        } catch (IllegalArgumentException unusable) {
            throw new ConfigurationFault(
                    property + "-file",
                    "'" + file + "' cannot be used: " + unusable.getMessage(),
                    "Write the token into that file, and nothing else");
        }
    }

    RateLimit rateLimit() {
        if (security.rateLimit() < 0) {
            throw new ConfigurationFault(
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
            throw tokenFileFault(name, "it is not a path: " + malformed.getReason());
        } catch (IllegalArgumentException unusable) {
            throw tokenFileFault(name, String.valueOf(unusable.getMessage()));
        }
    }

    private static ConfigurationFault tokenFileFault(String name, String problem) {
        return new ConfigurationFault(
                "concordat.security.token-file",
                "'" + name + "' cannot be used: " + problem,
                "Write on each line a principal, its roles (client, participant, operator, viewer; with commas between"
                        + " several) and a token of at least 16 characters, such as: alice operator"
                        + " 64-random-hexadecimal-digits");
    }

    private @Nullable CertificateRules certificates(boolean knowsClients) {
        ConcordatProperties.Certificates named = security.certificates();
        if (!knowsClients) {
            if (named.operators().isEmpty() && named.viewers().isEmpty()) {
                return null;
            }
            throw new ConfigurationFault(
                    "concordat.security.certificates",
                    "it identifies callers by their certificates, but client certificates are not requested",
                    "Set server.ssl.client-auth to want, and server.ssl.bundle to a bundle that trusts the"
                            + " clients' CA");
        }
        try {
            return new CertificateRules(named.operators(), named.viewers());
        } catch (IllegalArgumentException malformed) {
            throw new ConfigurationFault(
                    "concordat.security.certificates",
                    String.valueOf(malformed.getMessage()),
                    "Use the common name (CN) of the certificate");
        }
    }

    private static @Nullable String token(String property, @Nullable String token) {
        if (token != null && (token.length() < SHORTEST_TOKEN || !token.chars().allMatch(c -> c > ' ' && c <= '~'))) {
            throw new ConfigurationFault(
                    property,
                    "the token is too short or holds spaces or characters beyond ASCII",
                    "Use at least " + SHORTEST_TOKEN
                            + " printable ASCII characters without spaces, better 32 random ones");
        }
        return token;
    }
}
