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

/** Validates the properties, individually and against each other. Every error is a {@link ConfigurationFault}. */
final class SettingsReader {

    private static final Duration LONGEST = Duration.ofDays(365);
    private static final Duration DEFAULT_LOCK_TTL = Duration.ofDays(7);
    private static final Duration LONGEST_AWAIT = Duration.ofMinutes(1);

    /** With a shorter timeout, every process pause triggers an election. */
    private static final Duration SHORTEST_ELECTION = Duration.ofMillis(100);

    /** Three times this still leaves time to respond to requests. */
    private static final Duration LONGEST_ELECTION = Duration.ofSeconds(2);

    private static final DataSize LEAST_FREE = DataSize.ofMegabytes(16);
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
     * @param knowsClients whether the API requests client certificates
     */
    NodeSettings read(String serverAddress, boolean knowsClients) {
        String cluster = name("concordat.cluster-id", properties.clusterId());
        RaftMembers.Found raft = new RaftMembers(properties, loopback).read();
        AccessSettings access = new AccessSettings(properties.security());
        AccessRules rules = access.rules(knowsClients);
        checkReach(serverAddress, rules);
        return new NodeSettings(
                raft.node(),
                cluster,
                dataDir(),
                minFree(),
                url(),
                raft.members(),
                within(
                        "concordat.raft.election-timeout",
                        properties.raft().electionTimeout(),
                        SHORTEST_ELECTION,
                        LONGEST_ELECTION),
                raft.joins(),
                policy(),
                maxLockTtl(),
                within("concordat.await-limit", properties.awaitLimit(), Duration.ZERO, LONGEST_AWAIT),
                allowedUrls(),
                rules,
                access.rateLimit(),
                access.participantToken());
    }

    static String name(String property, String value) {
        if (!NAME.matcher(value).matches()) {
            throw new ConfigurationFault(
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
            throw new ConfigurationFault(
                    "concordat.data-dir", "it is not a path: " + malformed.getReason(), "Name a directory");
        }
        throw new ConfigurationFault("concordat.data-dir", "it is empty", "Name a directory");
    }

    /** An existing directory with such a name holds the log of an older version, so the node must keep using it. */
    private static Path literalPath(String written) {
        Path path = Path.of(written);
        if (!SHELL_SYNTAX.matcher(written).matches()) {
            return path;
        }
        if (!Files.isDirectory(path)) {
            throw new ConfigurationFault(
                    "concordat.data-dir",
                    "'" + written + "' would create a directory with that literal name, " + path.toAbsolutePath(),
                    "Write an absolute path, ~/name, or ${NAME} for an environment variable that is set");
        }
        LOGGER.atWarn()
                .addKeyValue("written", written)
                .addKeyValue("directory", path.toAbsolutePath())
                .log("concordat.data-dir is taken literally, because that directory exists; to change this, stop the"
                        + " node and move the directory");
        return path;
    }

    private long minFree() {
        DataSize minFree = properties.disk().minFree();
        if (minFree.compareTo(LEAST_FREE) < 0) {
            throw new ConfigurationFault(
                    NodeVitals.FLOOR_PROPERTY,
                    minFree + " would not leave enough space to complete in-flight transactions",
                    "Choose at least " + LEAST_FREE.toMegabytes() + "MB");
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
        throw new ConfigurationFault(
                "concordat.url",
                "'" + url + "' is not an address",
                "Write http://host:port, as clients reach this node");
    }

    private Duration maxLockTtl() {
        return properties.maxLockTtl() == null
                ? Collections.max(List.of(DEFAULT_LOCK_TTL, properties.maxLifetime()))
                : within("concordat.max-lock-ttl", properties.maxLockTtl(), Duration.ofSeconds(1), LONGEST);
    }

    private Policy policy() {
        Duration lifetime = within("concordat.max-lifetime", properties.maxLifetime(), Duration.ofSeconds(1), LONGEST);
        Duration retention = properties.outcomeRetention() == null
                ? lifetime
                : within("concordat.outcome-retention", properties.outcomeRetention(), Duration.ofSeconds(1), LONGEST);
        if (retention.compareTo(lifetime) < 0) {
            throw new ConfigurationFault(
                    "concordat.outcome-retention",
                    retention + " is shorter than concordat.max-lifetime (" + lifetime
                            + "), so an outcome could be forgotten while its transaction can still be queried",
                    "Set it to at least " + lifetime + ", or shorten concordat.max-lifetime");
        }
        return new Policy(lifetime, retention);
    }

    private static Duration within(String property, Duration value, Duration shortest, Duration longest) {
        if (value.compareTo(shortest) < 0 || value.compareTo(longest) > 0) {
            throw new ConfigurationFault(
                    property, value + " is out of range", "Choose a duration from " + shortest + " to " + longest);
        }
        return value;
    }

    private AllowedUrls allowedUrls() {
        List<String> entries = properties.participants().allowedUrls();
        try {
            return entries == null ? AllowedUrls.defaults() : AllowedUrls.of(entries);
        } catch (IllegalArgumentException malformed) {
            throw new ConfigurationFault(
                    "concordat.participants.allowed-urls",
                    "an entry is not usable",
                    String.valueOf(malformed.getMessage()));
        }
    }

    private void checkReach(String serverAddress, AccessRules rules) {
        if (!rules.asksWhoItIs() && !loopback.isLoopback(serverAddress)) {
            throw new ConfigurationFault(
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
