package dev.concordat.participant.testapp;

import dev.concordat.participant.testapp.StubCoordinator.Request;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Makes a {@link StubCoordinator} end the held branches of a decision: a commit collects their votes and compares their
 * receipts, and an abort rolls them back. Prepared branches get no order, so that the test can inspect them.
 *
 * @param services the running services by participant name
 */
public record VotingRounds(Map<String, RunningNotes> services) implements Function<Request, Response> {

    private static final Pattern DECISION = Pattern.compile("/v1/transactions/(\\w+)/(commit|abort)");
    private static final Pattern RECEIPT = Pattern.compile("\"([\\w.]+)\";sum=\"(\\w+)\"");

    @Override
    public Response apply(Request request) {
        Matcher decision = DECISION.matcher(request.path());
        if (!decision.matches()) {
            return StubCoordinator.committing(request);
        }
        String transaction = decision.group(1);
        List<JsonNode> held = JsonMapper.shared()
                .readTree(request.body())
                .path("branches")
                .valueStream()
                .filter(branch -> !branch.has("vote"))
                .toList();
        boolean commit = decision.group(2).equals("commit");
        if (commit && held.stream().allMatch(branch -> votesToCommit(transaction, branch, request.receipts()))) {
            return StubCoordinator.committing(request);
        }
        held.forEach(branch ->
                holder(branch).order("abort", transaction, branch.path("branch").asString()));
        return commit
                ? new Response(
                        409, "{\"type\":\"urn:concordat:problem:transaction-aborted\",\"reason\":\"vote-refused\"}")
                : StubCoordinator.committing(request);
    }

    private boolean votesToCommit(String transaction, JsonNode branch, String receipts) {
        String id = branch.path("branch").asString();
        String vote = holder(branch).order("prepare", transaction, id);
        boolean receiptsMatch = RECEIPT.matcher(receipts)
                .results()
                .filter(receipt -> receipt.group(1).equals(id))
                .allMatch(receipt -> vote.contains("receipts=" + receipt.group(2)));
        return vote.contains("\"read-only\"") || (vote.contains("\"prepared\"") && receiptsMatch);
    }

    private ServiceClient holder(JsonNode branch) {
        return Objects.requireNonNull(services.get(branch.path("participant").asString()))
                .client();
    }
}
