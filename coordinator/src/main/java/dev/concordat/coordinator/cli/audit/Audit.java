package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.judgement.Evidence;
import dev.concordat.coordinator.cli.audit.judgement.Finding;
import dev.concordat.coordinator.cli.audit.judgement.Judge;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.CoordinatorUrls;
import dev.concordat.coordinator.cli.client.Coordinators;
import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.coordinator.cli.client.Secrets;
import dev.concordat.protocol.TransactionId;
import java.io.PrintStream;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;

/**
 * Runs the {@code audit} and {@code lost} commands. The audit checks suspicious transactions a second time after a
 * delay, and reports only findings from both passes, so that in-flight transactions cause no false alarms.
 */
public final class Audit {

    /** The name of the audit command. */
    public static final String COMMAND = "audit";

    /** The name of the command that lists the decisions lost in a restore. */
    public static final String LOST = "lost";

    private static final int COULD_NOT_ASK = 1;

    private Audit() {}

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
        if (Options.wantsHelp(arguments)) {
            out.print(Options.USAGE);
            return 0;
        }
        return guarded(
                "Concordat could not audit. ", arguments, Options.OF_AUDIT, environment, err, (options, secrets) -> {
                    Result result = audit(options, secrets, err);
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
        if (Options.wantsHelp(arguments)) {
            out.print(LostReport.USAGE);
            return 0;
        }
        return guarded("lost: ", arguments, Options.OF_LOST, environment, err, (options, secrets) -> {
            EvidenceCollector looks = looks(options, secrets, err);
            Evidence evidence = looks.lost();
            LostReport report = new LostReport(evidence, looks.lostUntil(), urls(options));
            out.print(options.json() ? report.json() + "\n" : report.text());
            out.flush();
            return report.verdict().exitCode();
        });
    }

    private static int guarded(
            String start,
            List<String> arguments,
            Set<String> known,
            Map<String, String> environment,
            PrintStream err,
            Work work) {
        try {
            Options options = Options.parse(arguments, known);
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

    private static EvidenceCollector looks(Options options, Secrets secrets, PrintStream err) {
        List<DatabaseReader> databases = new ArrayList<>();
        options.databases()
                .forEach((name, url) -> databases.add(
                        new DatabaseReader(name, url, options.cluster(), options.user(), secrets, ReadBounds.USUAL)));
        return new EvidenceCollector(
                options.cluster(),
                databases,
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
