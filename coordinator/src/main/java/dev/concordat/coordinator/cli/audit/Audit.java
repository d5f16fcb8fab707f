package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.AuditRules;
import dev.concordat.coordinator.cli.audit.rules.Evidence;
import dev.concordat.coordinator.cli.audit.rules.Finding;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.ClusterClient;
import dev.concordat.coordinator.cli.client.ClusterTarget;
import dev.concordat.coordinator.cli.client.ClusterTargets;
import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.Pause;
import dev.concordat.coordinator.cli.client.Secrets;
import dev.concordat.protocol.TransactionId;
import java.io.PrintStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.ToIntBiFunction;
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

    private static final int EXIT_QUERY_FAILED = 1;

    private Audit() {}

    /** Returns the picocli declarations of the three commands, from which their help is generated. */
    public static List<CommandLine> commands() {
        return List.of(
                new CommandLine(new AuditArguments.ForAudit()),
                new CommandLine(new AuditArguments.ForLost()),
                new CommandLine(new AuditArguments.ForDrained()));
    }

    /**
     * Runs the audit and prints the report to {@code out}; progress and errors go to {@code err}.
     *
     * @param arguments the arguments after the command's name
     * @return exit code: 0 nothing wrong, 3 violations, 4 warnings, 1 the query failed
     */
    public static int run(List<String> arguments, Map<String, String> environment, PrintStream out, PrintStream err) {
        return runCommand(
                "Concordat could not audit. ",
                arguments,
                new AuditArguments.ForAudit(),
                environment,
                err,
                (auditOptions, secrets) -> {
                    List<ClusterTarget> targets = ClusterTargets.group(auditOptions.targets(), secrets.token());
                    if (targets.size() > 1) {
                        ClusterAudits audits = ClusterAudits.run(
                                targets, clusterTarget -> audit(auditOptions.withTarget(clusterTarget), secrets, err));
                        out.print(auditOptions.json() ? audits.json() + "\n" : audits.text());
                        out.flush();
                        return audits.exitCode();
                    }
                    ClusterTarget target =
                            (auditOptions.targets().size() == 1 ? auditOptions.targets() : targets).getFirst();
                    AuditResult auditResult = audit(auditOptions.withTarget(target), secrets, err);
                    out.print(auditOptions.json() ? JsonReport.of(auditResult) + "\n" : TextReport.of(auditResult));
                    out.flush();
                    return auditResult.verdict().exitCode();
                });
    }

    /**
     * Lists the prepared branches whose decision a restore has lost, the evidence, and the SQL that completes them.
     *
     * @param arguments the arguments after the command's name
     * @return exit code: 0 nothing is lost, 4 something is, 1 the query failed
     */
    public static int lost(List<String> arguments, Map<String, String> environment, PrintStream out, PrintStream err) {
        return runCommand(
                "lost: ", arguments, new AuditArguments.ForLost(), environment, err, (auditOptions, secrets) -> {
                    EvidenceCollector collector = collector(
                            auditOptions.withTarget(
                                    requireSingle(ClusterTargets.group(auditOptions.targets(), secrets.token()))),
                            secrets,
                            err);
                    Evidence evidence = collector.collectLost();
                    LostReport report = new LostReport(
                            evidence,
                            collector.lostUntil(),
                            urls(auditOptions),
                            InitiatorLogs.read(auditOptions.logs()));
                    out.print(auditOptions.json() ? report.json() + "\n" : report.text());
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
        return runCommand(
                "drained: ", arguments, new AuditArguments.ForDrained(), environment, err, (parsed, secrets) -> {
                    AuditOptions auditOptions = parsed.withTarget(
                            requireSingle(ClusterTargets.identify(parsed.targets(), secrets.token())));
                    DrainReport report = DrainReport.read(
                            auditOptions,
                            readers(auditOptions, secrets),
                            new ClusterClient(auditOptions.coordinators(), secrets.token()),
                            Instant.now());
                    out.print(auditOptions.json() ? report.json() + "\n" : report.text());
                    out.flush();
                    return report.verdict().exitCode();
                });
    }

    private static ClusterTarget requireSingle(List<ClusterTarget> targets) {
        if (targets.size() > 1) {
            throw new ClientFailure(
                    "This command works on one cluster, and --coordinator names several", "Name the nodes of one");
        }
        return targets.getFirst();
    }

    private static int runCommand(
            String errorPrefix,
            List<String> arguments,
            AuditArguments command,
            Map<String, String> environment,
            PrintStream err,
            ToIntBiFunction<AuditOptions, Secrets> body) {
        try {
            AuditOptions auditOptions = AuditOptions.parse(arguments, command);
            Secrets secrets = Secrets.of(environment, auditOptions.tokenFile());
            secrets.warnIfUnencrypted(auditOptions.coordinators(), err);
            return body.applyAsInt(auditOptions, secrets);
        } catch (ClientFailure failure) {
            err.println(errorPrefix + failure.getMessage());
            return EXIT_QUERY_FAILED;
        } catch (RuntimeException unexpected) {
            // Its message may contain secrets, so it is not printed.
            err.println(errorPrefix + "Unexpected error ("
                    + unexpected.getClass().getName()
                    + (unexpected.getCause() == null
                            ? ""
                            : ", " + unexpected.getCause().getClass().getName())
                    + "), which is a bug to report. Use the jar of the same version as the coordinators.");
            return EXIT_QUERY_FAILED;
        }
    }

    private static Map<String, String> urls(AuditOptions auditOptions) {
        Map<String, String> urls = new LinkedHashMap<>();
        auditOptions.databases().forEach((name, url) -> urls.put(name, url.redacted()));
        return urls;
    }

    private static List<DatabaseReader> readers(AuditOptions auditOptions, Secrets secrets) {
        List<DatabaseReader> databases = new ArrayList<>();
        auditOptions
                .databases()
                .forEach((name, url) -> databases.add(new DatabaseReader(
                        name, url, auditOptions.cluster(), auditOptions.user(), secrets, ReadLimits.DEFAULT)));
        return databases;
    }

    private static EvidenceCollector collector(AuditOptions auditOptions, Secrets secrets, PrintStream err) {
        return new EvidenceCollector(
                auditOptions.cluster(),
                readers(auditOptions, secrets),
                new ClusterClient(auditOptions.coordinators(), secrets.token()),
                auditOptions.fenceRetention(),
                InstantSource.system(),
                err);
    }

    private static AuditResult audit(AuditOptions auditOptions, Secrets secrets, PrintStream err) {
        EvidenceCollector collector = collector(auditOptions, secrets, err);
        Invocation invocation = Invocation.current(auditOptions.coordinators());
        Evidence first = collector.firstPass(auditOptions.since());
        List<Finding> findings = AuditRules.evaluate(first);
        SortedSet<TransactionId> suspects = AuditRules.suspects(first, findings);
        if (suspects.isEmpty()) {
            return new AuditResult(first, findings, urls(auditOptions), invocation);
        }
        err.println("checking " + suspects.size() + " transactions again in "
                + auditOptions.settle().toMillis() / 1000.0 + " s");
        Pause.sleep(auditOptions.settle());
        List<Finding> secondFindings =
                AuditRules.evaluate(collector.secondPass(suspects, first.participantDatabases()));
        return new AuditResult(first, AuditRules.confirmed(findings, secondFindings), urls(auditOptions), invocation);
    }
}
