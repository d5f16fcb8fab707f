package dev.concordat.verification.chaos.crash;

import dev.concordat.verification.chaos.oracle.CoordinatorClient;
import dev.concordat.verification.chaos.oracle.History;
import dev.concordat.verification.chaos.oracle.HistoryCheck;
import dev.concordat.verification.chaos.oracle.Observation;
import dev.concordat.verification.chaos.oracle.ObservedResult;
import dev.concordat.verification.chaos.oracle.Sleep;
import dev.concordat.verification.stack.AuditCommand;
import dev.concordat.verification.stack.Leftovers;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.support.LocalMySql;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Verifies a healed system with no active clients, and returns violations as sentences. Not thread-safe. */
final class RecoveryVerifier {

    /** The limit from healing until the last branch is finished (L2, L3). */
    private static final Duration DRAIN = Duration.ofSeconds(30);

    /** The limit from a transaction's deadline to its decision (L1). */
    private static final Duration PAST_DEADLINE = Duration.ofSeconds(5);

    /** The audit command's exit code for warnings. */
    private static final int WARNINGS = 4;

    private final Stack stack;
    private final CoordinatorClient coordinators;
    private final History history;
    private final AuditCommand audit;
    private final OutcomeAudit outcomes;
    private final Leftovers leftovers;
    private ObservedResult errors = ObservedResult.UNEXPECTED;

    RecoveryVerifier(Stack stack, CoordinatorClient coordinators, History history, OutcomeAudit outcomes) {
        this.stack = stack;
        this.coordinators = coordinators;
        this.history = history;
        this.audit = AuditCommand.of(stack);
        this.outcomes = outcomes;
        this.leftovers = new Leftovers(
                Stream.concat(Stream.of(stack.postgres().admin()), stack.mariaDb().map(LocalMySql::admin).stream())
                        .toList(),
                List.of(
                        stack.bankA().url(),
                        stack.bankB().url(),
                        stack.transfer().url()));
    }

    /** Sets whether an exception was injected. If so, a 500 response is valid and means an unknown outcome. */
    void tolerateErrors(boolean thrown) {
        errors = thrown ? ObservedResult.UNKNOWN : ObservedResult.UNEXPECTED;
    }

    /**
     * Verifies the databases and one client's responses. The transfer service's own coordinator calls are not recorded,
     * and so not verified.
     */
    List<String> verify(RetryingInitiator.Outcome outcome) {
        List<String> violations = new ArrayList<>(verifyLedgers());
        violations.addAll(verifyResponses(outcome));
        return violations;
    }

    /** Verifies only the responses. */
    List<String> verifyResponses(RetryingInitiator.Outcome outcome) {
        List<String> violations = new ArrayList<>();
        String transaction = outcome.transaction();
        if (transaction != null) {
            ObservedResult expected = outcome.committed() ? ObservedResult.COMMITTED : ObservedResult.ABORTED;
            for (String node : coordinators.nodes()) {
                ObservedResult repeated = reportedOutcome(node, transaction);
                if (repeated != expected) {
                    violations.add("%s is %s, but %s says %s".formatted(transaction, expected, node, repeated));
                }
            }
            if (outcomes.isDirect(transaction)) {
                violations.addAll(HistoryCheck.of(
                        history.of(transaction).stream().map(this::tolerated).toList()));
            }
        }
        return violations;
    }

    /** Returns the prepared branches, open sessions and admission places that exist now. */
    List<String> leftovers() {
        return leftovers.find();
    }

    /** Checks that nothing is left or unfinished, and that the databases match the outcomes that the clients have received. */
    List<String> verifyLedgers() {
        List<String> violations = new ArrayList<>();
        violations.addAll(within(DRAIN, leftovers::find));
        violations.addAll(within(DRAIN, () -> describe("not finished", unfinished())));
        violations.addAll(outcomes.violations());
        return violations;
    }

    /**
     * L1: checks that abandoned transactions, such as a begin whose response was lost, are aborted at their deadline.
     */
    List<String> verifyAbandoned() {
        return within(CoordinatorClient.TIMEOUT.plus(PAST_DEADLINE), () -> describe("not ended", inState("active")));
    }

    /** Runs the {@code audit} command and reports its findings, including in-doubt branches. It covers all earlier scenarios. */
    List<String> audit() {
        AuditCommand.Result result = audit.run(stack.bankDatabase(1).user(), "--json");
        return isClean(result)
                ? List.of()
                : List.of("audit ended with " + result.code() + ": " + result.out() + result.err());
    }

    /** Ignores the warning about the stub participant of {@link HistoryIT}, which has no database. */
    private static boolean isClean(AuditCommand.Result result) {
        if (result.code() == 0) {
            return !result.json().toString().contains("\"in-doubt\"");
        }
        if (result.code() != WARNINGS) {
            return false;
        }
        return result.json().path("findings").valueStream().allMatch(RecoveryVerifier::isAboutTheStub);
    }

    private static boolean isAboutTheStub(JsonNode finding) {
        return finding.path("rule").asString("").equals("database-not-given")
                && finding.path("participant").asString("").equals("stub");
    }

    private Observation tolerated(Observation call) {
        return call.result() == ObservedResult.UNEXPECTED && call.detail().startsWith("500 ")
                ? call.withResult(errors)
                : call;
    }

    /** Queries a node for a transaction's state, and retries while it is unavailable, as during an election. */
    ObservedResult reportedOutcome(String node, String transaction) {
        long deadline = System.nanoTime() + DRAIN.toNanos();
        ObservedResult observedResult = coordinators.get("judge", node, transaction);
        while ((observedResult == ObservedResult.UNKNOWN || observedResult == ObservedResult.REFUSED)
                && System.nanoTime() < deadline) {
            Sleep.millis(50);
            observedResult = coordinators.get("judge", node, transaction);
        }
        return observedResult;
    }

    private List<String> unfinished() {
        return Stream.of("committing", "aborting")
                .flatMap(status -> inState(status).stream())
                .toList();
    }

    private List<String> inState(String status) {
        List<String> found = new ArrayList<>();
        JsonNode page = coordinators.getJson(coordinators.nodes().getFirst(), "/v1/transactions?status=" + status);
        if (!page.has("items")) {
            found.add("the list of transactions cannot be read");
        }
        page.path("items").forEach(item -> found.add(item.toString()));
        return found;
    }

    private static List<String> describe(String description, List<String> some) {
        return some.isEmpty() ? List.of() : List.of(description + ": " + some);
    }

    private static List<String> within(Duration limit, Supplier<List<String>> check) {
        long deadline = System.nanoTime() + limit.toNanos();
        List<String> violations = check.get();
        while (!violations.isEmpty() && System.nanoTime() < deadline) {
            // InnoDB refreshes its list of transactions only after 100 ms without a reader.
            Sleep.millis(200);
            violations = check.get();
        }
        return violations;
    }
}
