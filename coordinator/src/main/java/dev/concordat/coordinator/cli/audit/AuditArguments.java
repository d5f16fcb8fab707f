package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Secrets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Declares the command lines of {@code audit}, {@code lost} and {@code drained}. {@link AuditOptions} validates the values. */
abstract sealed class AuditArguments {

    static final String SEE_HELP = "--help lists the options";

    private static final String ENVIRONMENT =
            "%nenvironment: PGPASSWORD (or ~/.pgpass) and MYSQL_PWD for the databases, CONCORDAT_TOKEN for the coordinators";

    @Option(
            names = "--coordinator",
            paramLabel = "URL[,URL…]",
            description = "nodes of the cluster, tried in order; required")
    List<String> coordinators = new ArrayList<>();

    @Option(
            names = "--database",
            paramLabel = "JDBC-URL",
            description = "a participant's database, jdbc:postgresql|mysql|mariadb://host:port/name; once for each")
    List<String> databases = new ArrayList<>();

    @Option(
            names = "--user",
            paramLabel = "ROLE",
            description = "database role; it needs only SELECT on concordat_fence, _tcc and _outbox")
    @Nullable
    String user;

    @Option(names = "--cluster", paramLabel = "ID", description = "as concordat.cluster-id of the nodes (concordat)")
    String cluster = "concordat";

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "file with the token for the coordinators, if the environment has none")
    @Nullable
    String tokenFile;

    @Option(names = "--json", description = "print JSON instead of text")
    boolean json;

    @Option(
            names = {"--help", "-h"},
            usageHelp = true,
            description = "show this help")
    boolean help;

    // Defaults of the options that only some of the commands have.
    String since = "24h";
    String settle = "5s";
    String fenceRetention = "7d";
    String quiet = "60s";
    List<String> logs = List.of();

    @Command(
            name = Audit.COMMAND,
            description = {
                "check for partial commits by comparing the participants' databases with the decisions",
                "Read-only. Requires --database. Takes several clusters, each optionally as --coordinator=ID=URL[,URL…]."
            },
            footer = {
                ENVIRONMENT,
                "exit code: 0 nothing wrong, 3 violations, 4 warnings or in doubt for more than 60 s, 1 the query failed"
            })
    static final class ForAudit extends AuditArguments {

        @Option(
                names = "--since",
                paramLabel = "DURATION",
                description = "how far back fence rows are read, by the start time of their branch (24h)")
        void setSince(String value) {
            since = value;
        }

        @Option(
                names = "--settle",
                paramLabel = "DURATION",
                description = "delay before suspicious transactions are checked again (5s)")
        void setSettle(String value) {
            settle = value;
        }

        @Option(
                names = "--fence-retention",
                paramLabel = "TIME",
                description = "the participants' shortest concordat.participant.fence-retention, or off (7d)")
        void setFenceRetention(String value) {
            fenceRetention = value;
        }
    }

    @Command(
            name = Audit.LOST,
            description = {
                "after a restore or a lost log: list prepared branches whose decision was lost, the evidence, and the SQL to run",
                "Read-only. Name the database of every participant."
            },
            footer = {
                ENVIRONMENT,
                "exit code: 0 nothing is lost, 4 something is or a table could not be checked, 1 the query failed"
            })
    static final class ForLost extends AuditArguments {

        @Option(
                names = "--log",
                paramLabel = "FILE",
                description = "a log of an initiator, which shows the branches left out of a commit; once for each")
        void setLogs(List<String> values) {
            logs = values;
        }

        @Option(
                names = "--fence-retention",
                paramLabel = "TIME",
                description = "the participants' shortest concordat.participant.fence-retention, or off (7d)")
        void setFenceRetention(String value) {
            fenceRetention = value;
        }
    }

    @Command(
            name = Audit.DRAINED,
            description = {
                "check whether a draining cluster can be removed from the services",
                "It must have no new or unfinished transaction, lock, prepared branch or held message.",
                "Read-only. Name all of its nodes."
            },
            footer = {ENVIRONMENT, "exit code: 0 drained, 4 not yet, 1 the query failed"})
    static final class ForDrained extends AuditArguments {

        @Option(
                names = "--quiet",
                paramLabel = "DURATION",
                description = "time without a new transaction; at least the longest transaction timeout (60s)")
        void setQuiet(String value) {
            quiet = value;
        }
    }

    /**
     * Fills the fields from a command line.
     *
     * @throws ClientFailure if it is malformed. picocli's own messages are not used, because they may repeat a secret
     */
    final void parse(List<String> arguments) {
        try {
            // Allows a repeated --json; validate() rejects repeated values.
            new CommandLine(this)
                    .setExpandAtFiles(false)
                    .setOverwrittenOptionsAllowed(true)
                    .parseArgs(arguments.toArray(String[]::new))
                    .matchedOptions()
                    .forEach(AuditArguments::validate);
        } catch (UnmatchedArgumentException e) {
            throw unknownArgument(e.getUnmatched().getFirst().replaceAll("(?s)=.*", ""));
        } catch (MissingParameterException e) {
            throw missingValue((OptionSpec) e.getMissing().getFirst());
        } catch (ParameterException e) {
            throw new ClientFailure("An argument is not valid", SEE_HELP);
        }
    }

    private static void validate(OptionSpec option) {
        if (option.typeInfo().isBoolean()) {
            return;
        }
        List<String> values = option.originalStringValues();
        if (values.contains("")) {
            throw missingValue(option);
        }
        if (values.size() > 1 && !option.isMultiValue()) {
            throw new ClientFailure(option.longestName() + " is given " + values.size() + " times", "Give it once");
        }
    }

    private static ClientFailure missingValue(OptionSpec option) {
        String name = option.longestName();
        return new ClientFailure(name + " has no value", "Write " + name + "=VALUE; " + SEE_HELP);
    }

    private static ClientFailure unknownArgument(String name) {
        return new ClientFailure(
                "There is no argument " + (name.matches("[A-Za-z0-9-]{1,32}") ? name : "like that"),
                name.matches("--(password|token)")
                        ? "Secrets come from the environment, as " + Secrets.PASSWORD + " and " + Secrets.TOKEN
                                + ", or from files: ~/.pgpass and --token-file=FILE"
                        : SEE_HELP);
    }
}
