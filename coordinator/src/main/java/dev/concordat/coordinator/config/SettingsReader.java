package dev.concordat.coordinator.config;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.security.AccessRules;
import dev.concordat.coordinator.security.AllowedUrls;
import dev.concordat.coordinator.transaction.Policy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.unit.DataSize;

/** Validates the properties, individually and against each other. Every error is a {@link InvalidConfigurationException}. */
final class SettingsReader {

    private static final Duration MAX_DURATION = Duration.ofDays(365);
    private static final Duration DEFAULT_LOCK_TTL = Duration.ofDays(7);
    private static final Duration MAX_AWAIT_LIMIT = Duration.ofMinutes(1);

    /** With a shorter timeout, every process pause triggers an election. */
    private static final Duration MIN_ELECTION_TIMEOUT = Duration.ofMillis(100);

    /** Three times this still leaves time to respond to requests. */
    private static final Duration MAX_ELECTION_TIMEOUT = Duration.ofSeconds(2);

    private static final DataSize MIN_FREE_SPACE = DataSize.ofMegabytes(16);
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");

    private static final Pattern SHELL_SYNTAX = Pattern.compile("[~$].*|.*\\$\\{.*");
    private static final Logger LOGGER = LoggerFactory.getLogger(SettingsReader.class);

    private final ConcordatProperties properties;
    private final Loopback loopback;

    SettingsReader(ConcordatProperties properties, Loopback loopback) {
        this.properties = properties;
        this.loopback = loopback;
    }

    /**
     * Returns the validated settings.
     *
     * @param serverAddress the address on which the API listens
     * @param clientAuth whether the API requests client certificates
     */
    NodeSettings read(String serverAddress, boolean clientAuth) {
        String cluster = requireValidName("concordat.cluster-id", properties.clusterId());
        RaftMembers.InitialMembers raft = new RaftMembers(properties, loopback).read();
        AccessSettings access = new AccessSettings(properties.security());
        AccessRules rules = access.rules(clientAuth);
        requireAuthenticationIfExposed(serverAddress, rules);
        return new NodeSettings(
                raft.node(),
                cluster,
                dataDir(),
                minFree(),
                url(),
                raft.members(),
                requireInRange(
                        "concordat.raft.election-timeout",
                        properties.raft().electionTimeout(),
                        MIN_ELECTION_TIMEOUT,
                        MAX_ELECTION_TIMEOUT),
                raft.joining(),
                policy(),
                requireLifetime("concordat.max-saga-lifetime", properties.maxSagaLifetime()),
                maxLockTtl(),
                requireInRange("concordat.await-limit", properties.awaitLimit(), Duration.ZERO, MAX_AWAIT_LIMIT),
                allowedUrls(),
                rules,
                access.rateLimit(),
                access.participantToken());
    }

    static String requireValidName(String property, String value) {
        if (!NAME.matcher(value).matches()) {
            throw new InvalidConfigurationException(
                    property,
                    "'" + value + "' is not a name",
                    "Use 1 to 63 letters, digits, hyphens and underscores, the first one a letter or a digit");
        }
        return value;
    }

    private Path dataDir() {
        try {
            if (!properties.dataDir().isBlank()) {
                return literalPath(properties.dataDir()).toAbsolutePath().normalize();
            }
        } catch (InvalidPathException malformed) {
            throw new InvalidConfigurationException(
                    "concordat.data-dir", "it is not a path: " + malformed.getReason(), "Name a directory");
        }
        throw new InvalidConfigurationException("concordat.data-dir", "it is empty", "Name a directory");
    }

    /** An existing directory with such a name holds the log of an older version, so the node must keep using it. */
    private static Path literalPath(String configured) {
        Path path = Path.of(configured);
        if (!SHELL_SYNTAX.matcher(configured).matches()) {
            return path;
        }
        if (!Files.isDirectory(path)) {
            throw new InvalidConfigurationException(
                    "concordat.data-dir",
                    "'" + configured + "' would create a directory with that literal name, " + path.toAbsolutePath(),
                    "Write an absolute path, ~/name, or ${NAME} for an environment variable that is set");
        }
        LOGGER.atWarn()
                .addKeyValue("written", configured)
                .addKeyValue("directory", path.toAbsolutePath())
                .log("concordat.data-dir is taken literally, because that directory exists; to change this, stop the"
                        + " node and move the directory");
        return path;
    }

    private long minFree() {
        DataSize minFree = properties.disk().minFree();
        if (minFree.compareTo(MIN_FREE_SPACE) < 0) {
            throw new InvalidConfigurationException(
                    NodeVitals.MIN_FREE_PROPERTY,
                    minFree + " would not leave enough space to complete in-flight transactions",
                    "Choose at least " + MIN_FREE_SPACE.toMegabytes() + "MB");
        }
        return minFree.toBytes();
    }

    private @Nullable String url() {
        String url = properties.url();
        if (url == null) {
            return null;
        }
        try {
            URI parsed = URI.create(url);
            if (parsed.getHost() != null
                    && parsed.getUserInfo() == null
                    && ("" + parsed.getScheme()).startsWith("http")) {
                return url;
            }
        } catch (IllegalArgumentException malformed) {
            // Reported below.
        }
        throw new InvalidConfigurationException(
                "concordat.url",
                "'" + url + "' is not an address",
                "Write http://host:port, as clients reach this node");
    }

    private Duration maxLockTtl() {
        return properties.maxLockTtl() == null
                ? Collections.max(List.of(DEFAULT_LOCK_TTL, properties.maxLifetime()))
                : requireLifetime("concordat.max-lock-ttl", properties.maxLockTtl());
    }

    private Policy policy() {
        Duration lifetime = requireLifetime("concordat.max-lifetime", properties.maxLifetime());
        Duration retention = properties.outcomeRetention() == null
                ? lifetime
                : requireLifetime("concordat.outcome-retention", properties.outcomeRetention());
        if (retention.compareTo(lifetime) < 0) {
            throw new InvalidConfigurationException(
                    "concordat.outcome-retention",
                    retention + " is shorter than concordat.max-lifetime (" + lifetime
                            + "), so an outcome could be forgotten while its transaction can still be queried",
                    "Set it to at least " + lifetime + ", or shorten concordat.max-lifetime");
        }
        return new Policy(lifetime, retention);
    }

    private static Duration requireLifetime(String property, Duration value) {
        return requireInRange(property, value, Duration.ofSeconds(1), MAX_DURATION);
    }

    private static Duration requireInRange(String property, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new InvalidConfigurationException(
                    property, value + " is out of range", "Choose a duration from " + min + " to " + max);
        }
        return value;
    }

    private AllowedUrls allowedUrls() {
        List<String> entries = properties.participants().allowedUrls();
        try {
            return entries == null ? AllowedUrls.defaults() : AllowedUrls.of(entries);
        } catch (IllegalArgumentException malformed) {
            throw new InvalidConfigurationException(
                    "concordat.participants.allowed-urls",
                    "an entry is not usable",
                    String.valueOf(malformed.getMessage()));
        }
    }

    private void requireAuthenticationIfExposed(String serverAddress, AccessRules rules) {
        if (!rules.requiresAuthentication() && !loopback.isLoopback(serverAddress)) {
            throw new InvalidConfigurationException(
                    "server.address",
                    "'" + serverAddress
                            + "' can be reached from other machines, and neither concordat.security.token-file nor"
                            + " concordat.security.token is set, so any client there could decide transactions",
                    "Set concordat.security.token-file to a file with a line for each caller (name, role,"
                            + " token), or server.ssl.client-auth to authenticate callers by certificate, or leave"
                            + " server.address at 127.0.0.1");
        }
    }
}
