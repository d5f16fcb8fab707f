package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.judgement.Evidence;
import dev.concordat.coordinator.cli.audit.judgement.Finding;
import dev.concordat.coordinator.cli.audit.judgement.Judge;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.CoordinatorUrls;
import dev.concordat.coordinator.cli.client.Coordinators;
import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.Secrets;
import dev.concordat.coordinator.cli.client.Target;
import dev.concordat.coordinator.cli.client.Targets;
import dev.concordat.protocol.TransactionId;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import picocli.CommandLine;

/**
 * Runs the {@code audit}, {@code lost} and {@code drained} commands. The audit checks suspicious transactions a second time after a
 * delay, and reports only findings from both passes, so that in-flight transactions cause no false alarms.
 */
public final class Audit {

    /** The name of the audit command. */
    public static final String COMMAND = "audit";

    /** The name of the command that lists the decisions lost in a restore. */
    public static final String LOST = "lost";

    /** The name of the command that checks whether a cluster has finished draining. */
    public static final String DRAINED = "drained";

    private static final int COULD_NOT_ASK = 1;

    private Audit() {}

    /** Returns the picocli declarations of the three commands, from which their help is generated. */
    public static List<CommandLine> commands() {
        return List.of(
                new CommandLine(new AuditArguments.ForAudit()),
                new CommandLine(new AuditArguments.ForLost()),
                new CommandLine(new AuditArguments.ForDrained()));
    }

    /** The body of a command, which returns the exit code. */
    private interface Work {
        int run(Options options, Secrets secrets);
    }

    /**
     * Runs the audit and prints the report to {@code out}; progress and errors go to {@code err}.
     *
     * @param arguments the arguments after the command's name
     * @return exit code: 0 nothing wrong, 3 violations, 4 warnings, 1 the query failed
     */
    public static int run(List<String> arguments, Map<String, String> environment, PrintStream out, PrintStream err) {
        return guarded(
                "Concordat could not audit. ",
                arguments,
                new AuditArguments.ForAudit(),
                environment,
                err,
                (options, secrets) -> {
                    List<Target> targets = Targets.group(options.targets(), secrets.token());
                    if (targets.size() > 1) {
                        ClusterAudits audits =
                                ClusterAudits.run(targets, target -> audit(options.at(target), secrets, err));
                        out.print(options.json() ? audits.json() + "\n" : audits.text());
                        out.flush();
                        return audits.exitCode();
                    }
                    Result result = audit(
                            options.at(
                                    options.targets().size() == 1
                                            ? options.targets().getFirst()
                                            : targets.getFirst()),
                            secrets,
                            err);
                    out.print(options.json() ? JsonReport.of(result) + "\n" : TextReport.of(result));
                    out.flush();
                    return result.verdict().exitCode();
                });
    }

    /**
     * Lists the prepared branches whose decision a restore has lost, the evidence, and the SQL that completes them.
     *
     * @param arguments the arguments after the command's name
     * @return exit code: 0 nothing is lost, 4 something is, 1 the query failed
     */
    public static int lost(List<String> arguments, Map<String, String> environment, PrintStream out, PrintStream err) {
        return guarded("lost: ", arguments, new AuditArguments.ForLost(), environment, err, (options, secrets) -> {
            EvidenceCollector looks =
                    looks(options.at(only(Targets.group(options.targets(), secrets.token()))), secrets, err);
            Evidence evidence = looks.lost();
            LostReport report =
                    new LostReport(evidence, looks.lostUntil(), urls(options), InitiatorLogs.read(options.logs()));
            out.print(options.json() ? report.json() + "\n" : report.text());
            out.flush();
            return report.verdict().exitCode();
        });
    }

    /**
     * Checks whether a cluster has finished draining.
     *
     * @param arguments the arguments after the command's name
     * @return exit code: 0 it has, 4 not yet, 1 the query failed
     */
    public static int drained(
            List<String> arguments, Map<String, String> environment, PrintStream out, PrintStream err) {
        return guarded("drained: ", arguments, new AuditArguments.ForDrained(), environment, err, (given, secrets) -> {
            Options options = given.at(only(Targets.identify(given.targets(), secrets.token())));
            DrainReport report = DrainReport.read(
                    options,
                    readers(options, secrets),
                    new Coordinators(options.coordinators(), secrets.token()),
                    Instant.now());
            out.print(options.json() ? report.json() + "\n" : report.text());
            out.flush();
            return report.verdict().exitCode();
        });
    }

    private static Target only(List<Target> targets) {
        if (targets.size() > 1) {
            throw new ClientFailure(
                    "This command works on one cluster, and --coordinator names several", "Name the nodes of one");
        }
        return targets.getFirst();
    }

    private static int guarded(
            String start,
            List<String> arguments,
            AuditArguments command,
            Map<String, String> environment,
            PrintStream err,
            Work work) {
        try {
            Options options = Options.parse(arguments, command);
            Secrets secrets = Secrets.of(environment, options.tokenFile());
            warnOfToken(options, secrets, err);
            return work.run(options, secrets);
        } catch (ClientFailure failure) {
            err.println(start + failure.getMessage());
            return COULD_NOT_ASK;
        } catch (RuntimeException unforeseen) {
            // Its message may contain secrets, so it is not printed.
            err.println(start + "Unexpected error ("
                    + unforeseen.getClass().getName()
                    + (unforeseen.getCause() == null
                            ? ""
                            : ", " + unforeseen.getCause().getClass().getName())
                    + "), which is a bug to report. Use the jar of the same version as the coordinators.");
            return COULD_NOT_ASK;
        }
    }

    private static Map<String, String> urls(Options options) {
        Map<String, String> urls = new LinkedHashMap<>();
        options.databases().forEach((name, url) -> urls.put(name, url.shown()));
        return urls;
    }

    private static List<DatabaseReader> readers(Options options, Secrets secrets) {
        List<DatabaseReader> databases = new ArrayList<>();
        options.databases()
                .forEach((name, url) -> databases.add(
                        new DatabaseReader(name, url, options.cluster(), options.user(), secrets, ReadBounds.USUAL)));
        return databases;
    }

    private static EvidenceCollector looks(Options options, Secrets secrets, PrintStream err) {
        return new EvidenceCollector(
                options.cluster(),
                readers(options, secrets),
                new Coordinators(options.coordinators(), secrets.token()),
                options.fenceRetention(),
                InstantSource.system(),
                err);
    }

    private static Result audit(Options options, Secrets secrets, PrintStream err) {
        EvidenceCollector looks = looks(options, secrets, err);
        Invocation invocation = Invocation.here(options.coordinators());
        Evidence first = looks.first(options.since());
        List<Finding> findings = Judge.judge(first);
        SortedSet<TransactionId> suspects = Judge.suspects(first, findings);
        if (suspects.isEmpty()) {
            return new Result(first, findings, urls(options), invocation);
        }
        err.println("checking " + suspects.size() + " transactions again in "
                + options.settle().toMillis() / 1000.0 + " s");
        pause(options.settle());
        List<Finding> again = Judge.judge(looks.second(suspects, first.homes()));
        return new Result(first, Judge.standing(findings, again), urls(options), invocation);
    }

    /** Warns if the token is sent unencrypted. Nodes may use plain HTTP (ADR 7), so this is not an error. */
    private static void warnOfToken(Options options, Secrets secrets, PrintStream err) {
        if (secrets.token() != null) {
            CoordinatorUrls.inTheOpen(options.coordinators())
                    .forEach(url -> err.println("the token goes to " + url + " unencrypted"));
        }
    }

    private static void pause(Duration duration) {
        try {
            Thread.sleep(duration);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientFailure("It was interrupted", "Try again");
        }
    }
}
