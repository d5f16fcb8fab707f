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
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.Supplier;
import picocli.CommandLine;

/**
 * Runs the {@code audit}, {@code lost} and {@code drained} commands. The audit checks suspicious transactions a second time after a
 * delay, and reports only findings from both passes, so that in-flight transactions cause no false alarms.
 */
public final class Audit {

    /** The name of the audit command. */
    public static final String COMMAND = "audit";

    /** The name of the command that lists the lost decisions. */
    public static final String LOST = "lost";

    /** The name of the command that checks whether a cluster has finished draining. */
    public static final String DRAINED = "drained";

    static final int EXIT_QUERY_FAILED = 1;

    private final AuditOptions options;
    private final Secrets secrets;
    private final PrintStream out;
    private final PrintStream err;

    private Audit(AuditOptions options, Map<String, String> environment, PrintStream out, PrintStream err) {
        this.options = options;
        this.secrets = Secrets.of(environment, options.tokenFile());
        this.out = out;
        this.err = err;
    }

    /** Returns the picocli declarations of the three commands, from which their help is generated. */
    public static List<CommandLine> commands() {
        return List.of(
                new CommandLine(new AuditArguments.ForAudit()),
                new CommandLine(new AuditArguments.ForLost()),
                new CommandLine(new AuditArguments.ForDrained()));
    }

    /**
     * Runs one of the three commands and prints its report to {@code out}; progress and errors go to {@code err}.
     *
     * @param arguments the arguments after the command's name
     * @return the exit code of the report's verdict, or 1 if the query failed
     */
    public static int run(
            String command, List<String> arguments, Map<String, String> environment, PrintStream out, PrintStream err) {
        String errorPrefix = command.equals(COMMAND) ? "Concordat could not audit. " : command + ": ";
        AuditArguments declaration = switch (command) {
            case COMMAND -> new AuditArguments.ForAudit();
            case LOST -> new AuditArguments.ForLost();
            case DRAINED -> new AuditArguments.ForDrained();
            default -> throw new IllegalArgumentException("There is no command " + command);
        };
        try {
            return new Audit(AuditOptions.parse(arguments, declaration), environment, out, err).run(declaration);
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

    private int run(AuditArguments command) {
        secrets.warnIfUnencrypted(options.coordinators(), err);
        return switch (command) {
            case AuditArguments.ForAudit audit -> auditAll();
            case AuditArguments.ForLost lost -> lost();
            case AuditArguments.ForDrained drained -> drained();
        };
    }

    private int auditAll() {
        List<ClusterTarget> targets = ClusterTargets.group(options.targets(), secrets.token());
        if (targets.size() > 1) {
            ClusterAudits audits = ClusterAudits.run(targets, this::audit);
            print(audits::json, audits::text);
            return audits.exitCode();
        }
        AuditResult result = audit((options.targets().size() == 1 ? options.targets() : targets).getFirst());
        print(() -> JsonReport.of(result), () -> TextReport.of(result));
        return result.verdict().exitCode();
    }

    private AuditResult audit(ClusterTarget target) {
        EvidenceCollector collector = collector(target);
        Evidence first = collector.firstPass(options.since());
        List<Finding> findings = AuditRules.evaluate(first);
        SortedSet<TransactionId> suspects = AuditRules.suspects(first, findings);
        if (!suspects.isEmpty()) {
            err.println("checking " + suspects.size() + " transactions again in "
                    + options.settle().toMillis() / 1000.0 + " s");
            Pause.sleep(options.settle());
            Evidence second = collector.secondPass(suspects, first.participantDatabases());
            findings = AuditRules.confirmed(findings, AuditRules.evaluate(second));
        }
        return new AuditResult(first, findings, urls(), Invocation.current(target.urls()));
    }

    /** Lists the prepared branches whose decision is lost, the evidence, and the SQL that completes them. */
    private int lost() {
        EvidenceCollector collector =
                collector(requireSingle(ClusterTargets.group(options.targets(), secrets.token())));
        Evidence evidence = collector.collectLost();
        LostReport report = new LostReport(evidence, collector.lostUntil(), urls(), InitiatorLogs.read(options.logs()));
        print(report::json, report::text);
        return report.verdict().exitCode();
    }

    /** Checks whether a cluster has finished draining. */
    private int drained() {
        ClusterTarget target = requireSingle(ClusterTargets.identify(options.targets(), secrets.token()));
        DrainReport report =
                DrainReport.read(clusterOf(target), options.quiet(), readers(target), client(target), Instant.now());
        print(report::json, report::text);
        return report.verdict().exitCode();
    }

    private static ClusterTarget requireSingle(List<ClusterTarget> targets) {
        if (targets.size() > 1) {
            throw new ClientFailure(
                    "This command works on one cluster, and --coordinator names several", "Name the nodes of one");
        }
        return targets.getFirst();
    }

    private void print(Supplier<String> json, Supplier<String> text) {
        out.print(options.json() ? json.get() + "\n" : text.get());
        out.flush();
    }

    private Map<String, String> urls() {
        Map<String, String> urls = new LinkedHashMap<>();
        options.databases().forEach((name, url) -> urls.put(name, url.redacted()));
        return urls;
    }

    private String clusterOf(ClusterTarget target) {
        return Objects.requireNonNullElse(target.id(), options.cluster());
    }

    private ClusterClient client(ClusterTarget target) {
        return new ClusterClient(target.urls(), secrets.token());
    }

    private List<DatabaseReader> readers(ClusterTarget target) {
        List<DatabaseReader> databases = new ArrayList<>();
        options.databases()
                .forEach((name, url) -> databases.add(
                        new DatabaseReader(name, url, clusterOf(target), options.user(), secrets, ReadLimits.DEFAULT)));
        return databases;
    }

    private EvidenceCollector collector(ClusterTarget target) {
        return new EvidenceCollector(
                clusterOf(target),
                readers(target),
                client(target),
                options.fenceRetention(),
                InstantSource.system(),
                err);
    }
}
