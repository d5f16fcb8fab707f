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
 * Looks, and looks again after a while at what is suspicious: what is reported about a transaction was found both times,
 * so that transactions under way give no alarm.
 */
public final class Audit {

    /** First argument of the command. */
    public static final String COMMAND = "audit";

    /** First argument of the command that lists what a restore has lost. */
    public static final String LOST = "lost";

    private static final int COULD_NOT_ASK = 1;

    private Audit() {}

    /** What is done with the options, and the exit code that comes of it. */
    private interface Work {
        int run(Options options, Secrets secrets);
    }

    /**
     * Audits, and reports on {@code out}; progress and what goes wrong go to {@code err}.
     *
     * @param arguments after the name of the command
     * @return exit code: 0 nothing wrong, 3 violations, 4 warnings, 1 could not ask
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
     * Lists the prepared branches whose decision a restore has lost, the evidence, and the SQL that ends them.
     *
     * @param arguments after the name of the command
     * @return exit code: 0 nothing is lost, 4 something is, 1 could not ask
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
            // Its message may hold what must not be printed.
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

    /** Nodes speak plain HTTP (ADR 7), so this is no reason to refuse, but one to say so. */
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
