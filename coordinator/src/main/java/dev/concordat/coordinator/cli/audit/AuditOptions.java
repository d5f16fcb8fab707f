package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.PreparedBranch;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.ClusterTarget;
import dev.concordat.coordinator.cli.client.ClusterTargets;
import dev.concordat.protocol.internal.DurationText;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parsed options of the {@code audit}, {@code lost} and {@code drained} commands.
 *
 * @param databases keyed by their names in the report
 * @param user the database role; null for the driver's default
 * @param tokenFile the file with the coordinators' token; null if it is in the environment or not required
 * @param since how far back fence rows are read
 * @param settle the delay after the first pass before suspicious transactions are checked again
 * @param fenceRetention the shortest among the participants; zero if none of them purges
 * @param quiet how long a drained cluster must have had no new transaction
 * @param logs the initiators' log files
 */
record AuditOptions(
        List<ClusterTarget> targets,
        Map<String, DatabaseUrl> databases,
        String cluster,
        @Nullable String user,
        @Nullable String tokenFile,
        boolean json,
        Duration since,
        Duration settle,
        Duration fenceRetention,
        Duration quiet,
        List<String> logs) {

    private static final Duration MAX_SETTLE = Duration.ofMinutes(10);
    private static final Duration MAX_SINCE = Duration.ofDays(3_650);

    AuditOptions {
        targets = List.copyOf(targets);
    }

    List<URI> coordinators() {
        return ClusterTargets.urls(targets);
    }

    /**
     * Parses the arguments.
     *
     * @param command a new instance of the command's declaration
     * @throws ClientFailure if an argument is unknown, malformed or missing
     */
    static AuditOptions parse(List<String> arguments, AuditArguments command) {
        command.parse(arguments);
        return new AuditOptions(
                coordinators(command.coordinators),
                command instanceof AuditArguments.ForDrained && command.databases.isEmpty()
                        ? Map.of()
                        : databases(command.databases),
                cluster(command.cluster),
                command.user,
                command.tokenFile,
                command.json,
                duration("since", command.since, MAX_SINCE),
                duration("settle", command.settle, MAX_SETTLE),
                fenceRetention(command.fenceRetention),
                duration("quiet", command.quiet, MAX_SINCE),
                command.logs);
    }

    private static Duration fenceRetention(String text) {
        return text.equals("off") || text.equals("0") ? Duration.ZERO : duration("fence-retention", text, MAX_SINCE);
    }

    private static String cluster(String id) {
        if (!PreparedBranch.isClusterId(id)) {
            throw new ClientFailure(
                    "--cluster=" + id + " is not a cluster id", "Write the value of concordat.cluster-id of the nodes");
        }
        return id;
    }

    private static Duration duration(String name, String text, Duration max) {
        try {
            Duration duration = DurationText.parse(text);
            if (duration.compareTo(max) <= 0) {
                return duration;
            }
        } catch (IllegalArgumentException malformed) {
            // Reported below, like a duration that is too long.
        }
        throw new ClientFailure(
                "--" + name + "=" + text + " is not usable",
                "Write a duration up to " + max + " with its unit, such as 5s or 24h, or in ISO-8601");
    }

    private static List<ClusterTarget> coordinators(List<String> given) {
        if (given.isEmpty()) {
            throw new ClientFailure(
                    "No coordinator is named",
                    "Write --coordinator=http://127.0.0.1:8700, or several with commas between; "
                            + AuditArguments.SEE_HELP);
        }
        return ClusterTargets.parse(given);
    }

    private static Map<String, DatabaseUrl> databases(List<String> given) {
        List<DatabaseUrl> urls =
                given.stream().distinct().map(DatabaseUrl::parse).toList();
        if (urls.isEmpty()) {
            throw new ClientFailure(
                    "No database is named",
                    "Write --database=jdbc:postgresql://host:port/name, once for each participant's database; "
                            + AuditArguments.SEE_HELP);
        }
        boolean unique = urls.stream().map(DatabaseUrl::name).distinct().count() == urls.size();
        Map<String, DatabaseUrl> named = new LinkedHashMap<>();
        for (DatabaseUrl url : urls) {
            String name = unique ? url.name() : url.hostAndPort() + "/" + url.name();
            String key = name;
            for (int occurrence = 2; named.putIfAbsent(key, url) != null; occurrence++) {
                key = name + " (" + occurrence + ")";
            }
        }
        return named;
    }
}
