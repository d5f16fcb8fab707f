package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.judgement.PreparedBranch;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Secrets;
import dev.concordat.coordinator.cli.client.Target;
import dev.concordat.coordinator.cli.client.Targets;
import dev.concordat.protocol.internal.DurationText;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
record Options(
        List<Target> targets,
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

    static final String USAGE = """
            usage: java -jar concordat-coordinator.jar audit --coordinator=URL[,URL…] --database=JDBC-URL… [option…]

            Finds transactions that are partially committed, left prepared, or contradicted by a database. Read-only.

              --coordinator=URL[,URL…]  nodes of the cluster; the next one is tried when one does not respond;
                                        also those of several clusters, each optionally as ID=URL[,URL…]
              --database=JDBC-URL       a participant's database, jdbc:postgresql|mysql|mariadb://host:port/name; once for each
              --user=ROLE               database role; it needs only SELECT on concordat_fence, _tcc and _outbox
              --cluster=ID              as concordat.cluster-id of the nodes (concordat)
              --since=DURATION          how far back fence rows are read, by the start time of their branch (PT24H)
              --settle=DURATION         delay before suspicious transactions are checked again (PT5S)
              --fence-retention=TIME    the participants' shortest concordat.participant.fence-retention, or off (7d)
              --token-file=FILE         file with the token for the coordinators, if the environment has none
              --json                    print JSON instead of text
              --help

            environment: PGPASSWORD (or ~/.pgpass) and MYSQL_PWD for the databases, CONCORDAT_TOKEN for the coordinators
            exit code: 0 nothing wrong, 3 violations, 4 warnings or in doubt for more than 60 s, 1 the query failed
            """;

    static final Set<String> OF_LOST =
            Set.of("coordinator", "database", "user", "cluster", "token-file", "fence-retention", "log");
    static final Set<String> OF_AUDIT =
            Set.of("coordinator", "database", "user", "cluster", "token-file", "since", "settle", "fence-retention");

    static final Set<String> OF_DRAINED = Set.of("coordinator", "database", "user", "cluster", "token-file", "quiet");

    private static final Duration LONGEST_SETTLE = Duration.ofMinutes(10);
    private static final Duration LONGEST_SINCE = Duration.ofDays(3_650);
    private static final String SEE_HELP = "--help lists the options";

    Options {
        targets = List.copyOf(targets);
    }

    List<URI> coordinators() {
        return Targets.urls(targets);
    }

    /** Returns these options for one of the clusters. */
    Options at(Target target) {
        return new Options(
                List.of(target),
                databases,
                Objects.requireNonNullElse(target.id(), cluster),
                user,
                tokenFile,
                json,
                since,
                settle,
                fenceRetention,
                quiet,
                logs);
    }

    /** Whether the arguments request help. */
    static boolean wantsHelp(List<String> arguments) {
        return arguments.contains("--help") || arguments.contains("-h") || arguments.contains("help");
    }

    /**
     * Parses the arguments.
     *
     * @param known options that take a value
     * @throws ClientFailure if an argument is unknown, malformed or missing
     */
    static Options parse(List<String> arguments, Set<String> known) {
        Map<String, List<String>> given = new LinkedHashMap<>();
        boolean json = false;
        for (String argument : arguments) {
            if (argument.equals("--json")) {
                json = true;
            } else {
                int sign = argument.indexOf('=');
                String name = option(argument, sign, known);
                given.computeIfAbsent(name, none -> new ArrayList<>()).add(argument.substring(sign + 1));
            }
        }
        String cluster = single(given, "cluster");
        String since = single(given, "since");
        String settle = single(given, "settle");
        String quiet = single(given, "quiet");
        return new Options(
                coordinators(given.getOrDefault("coordinator", List.of())),
                known.equals(OF_DRAINED) && !given.containsKey("database")
                        ? Map.of()
                        : databases(given.getOrDefault("database", List.of())),
                cluster == null ? "concordat" : cluster(cluster),
                single(given, "user"),
                single(given, "token-file"),
                json,
                since == null ? Duration.ofHours(24) : duration("since", since, LONGEST_SINCE),
                settle == null ? Duration.ofSeconds(5) : duration("settle", settle, LONGEST_SETTLE),
                fenceRetention(single(given, "fence-retention")),
                quiet == null ? Duration.ofSeconds(60) : duration("quiet", quiet, LONGEST_SINCE),
                given.getOrDefault("log", List.of()));
    }

    private static Duration fenceRetention(@Nullable String text) {
        if (text == null) {
            return Duration.ofDays(7);
        }
        return text.equals("off") || text.equals("0")
                ? Duration.ZERO
                : duration("fence-retention", text, LONGEST_SINCE);
    }

    private static String option(String argument, int sign, Set<String> known) {
        String word = sign < 0 ? argument : argument.substring(0, sign);
        if (!word.startsWith("--") || !known.contains(word.substring(2))) {
            String secret = word.matches("--(password|token)")
                    ? "Secrets come from the environment, as " + Secrets.PASSWORD + " and " + Secrets.TOKEN
                            + ", or from files: ~/.pgpass and --token-file=FILE"
                    : SEE_HELP;
            throw new ClientFailure("There is no argument " + word, secret);
        }
        if (sign < 0 || sign == argument.length() - 1) {
            throw new ClientFailure(word + " has no value", "Write " + word + "=VALUE; " + SEE_HELP);
        }
        return word.substring(2);
    }

    private static @Nullable String single(Map<String, List<String>> given, String name) {
        List<String> values = given.getOrDefault(name, List.of());
        if (values.size() > 1) {
            throw new ClientFailure("--" + name + " is given " + values.size() + " times", "Give it once");
        }
        return values.isEmpty() ? null : values.getFirst();
    }

    private static String cluster(String id) {
        if (!PreparedBranch.isClusterId(id)) {
            throw new ClientFailure(
                    "--cluster=" + id + " is not a cluster id", "Write the value of concordat.cluster-id of the nodes");
        }
        return id;
    }

    private static Duration duration(String name, String text, Duration longest) {
        try {
            Duration duration = DurationText.parse(text);
            if (duration.compareTo(longest) <= 0) {
                return duration;
            }
        } catch (IllegalArgumentException malformed) {
            // Reported below, like a duration that is too long.
        }
        throw new ClientFailure(
                "--" + name + "=" + text + " is not usable",
                "Write a duration up to " + longest + " with its unit, such as 5s or 24h, or in ISO-8601");
    }

    private static List<Target> coordinators(List<String> given) {
        if (given.isEmpty()) {
            throw new ClientFailure(
                    "No coordinator is named",
                    "Write --coordinator=http://127.0.0.1:8700, or several with commas between; " + SEE_HELP);
        }
        return Targets.parse(given);
    }

    private static Map<String, DatabaseUrl> databases(List<String> given) {
        List<DatabaseUrl> urls =
                given.stream().distinct().map(DatabaseUrl::parse).toList();
        if (urls.isEmpty()) {
            throw new ClientFailure(
                    "No database is named",
                    "Write --database=jdbc:postgresql://host:port/name, once for each participant's database; "
                            + SEE_HELP);
        }
        boolean unique = urls.stream().map(DatabaseUrl::name).distinct().count() == urls.size();
        Map<String, DatabaseUrl> named = new LinkedHashMap<>();
        for (DatabaseUrl url : urls) {
            String name = unique ? url.name() : url.place() + "/" + url.name();
            int same = 1;
            while (named.containsKey(same == 1 ? name : name + " (" + same + ")")) {
                same++;
            }
            named.put(same == 1 ? name : name + " (" + same + ")", url);
        }
        return named;
    }
}
