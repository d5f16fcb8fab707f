package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.CoordinatorResponse;
import dev.concordat.coordinator.cli.client.Paragraph;
import dev.concordat.coordinator.cli.client.TransactionReader;
import dev.concordat.protocol.AbortRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.json.JsonMapper;

/**
 * Aborts undecided transactions. It lists no branches: their participants receive the abort with their next inquiry, and a listed
 * participant that accepts no deliveries would keep the transaction open.
 */
@Command(
        name = "abort",
        description = {
            "abort undecided transactions, so that their branches release their locks",
            "Never undoes a commit, and may be repeated. An initiator that is still running fails when it tries to commit."
        })
final class AbortCommand implements ShellCommand {

    private static final int SERVER_ERROR = 500;

    @Parameters(paramLabel = "ID", arity = "1..*", description = "a transaction id, as listed by status")
    private List<String> ids = new ArrayList<>();

    @Option(names = "--reason", paramLabel = "TEXT", description = "for the transaction's timeline")
    private String reason = "aborted from the command line";

    /** The JSON output. */
    record Document(List<Result> transactions) {}

    record Result(String transaction, boolean aborted, String detail) {}

    @Override
    public Verdict run(Session session) {
        List<TransactionId> transactions =
                ids.stream().map(TransactionLookup::parseId).toList();
        String body = new JsonMapper().writeValueAsString(new AbortRequest(reason, List.of()));
        List<Result> results =
                transactions.stream().map(id -> abort(session, id, body)).toList();
        if (results.stream().noneMatch(Result::aborted) && results.size() == 1) {
            throw new ClientFailure(results.getFirst().detail().replaceAll("\\.$", ""), "Nothing was changed");
        }
        session.print(
                new Document(results),
                () -> results.stream()
                        .map(result -> Paragraph.of(result.transaction() + ": " + result.detail(), ""))
                        .collect(Collectors.joining()));
        return results.stream().allMatch(Result::aborted) ? Verdict.CLEAN : Verdict.WARNINGS;
    }

    private static Result abort(Session session, TransactionId id, String body) {
        CoordinatorResponse response =
                session.coordinators().post("v1/transactions/" + id + "/abort", "transaction", body);
        if (response.status() >= SERVER_ERROR) {
            // The abort may have been applied, so this is no refusal.
            throw response.failure();
        }
        return response.isProblem()
                ? new Result(
                        id.value(), false, String.valueOf(response.failure().getMessage()))
                : new Result(id.value(), true, describe(TransactionReader.view(response.body())));
    }

    /** An id that no service knows is aborted too, and may be a typo. */
    private static String describe(TransactionView view) {
        if (view.saga() != null) {
            return view.completedAt() == null
                    ? "Aborted. Its steps are being cancelled, last first."
                    : "Aborted. No step is left to cancel.";
        }
        boolean hadNoWork = view.branches().isEmpty()
                && view.initiator() == null
                && List.of().equals(view.participants());
        return hadNoWork
                ? "Aborted, although no service has reported work in it to this node."
                : "Aborted. Participants roll back at their next inquiry.";
    }
}
