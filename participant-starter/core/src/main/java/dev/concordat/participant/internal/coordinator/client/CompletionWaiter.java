package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.AwaitHeader;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until the branches of a committed transaction have committed. */
final class CompletionWaiter {

    private static final Logger LOG = LoggerFactory.getLogger(CompletionWaiter.class);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Map<String, String> AWAIT_HEADERS = Map.of(AwaitHeader.NAME, AwaitHeader.COMPLETION);

    private final Json json = Json.wire();
    private final CoordinatorTransport transport;

    CompletionWaiter(CoordinatorTransport transport) {
        this.transport = transport;
    }

    List<String> awaitCompletion(TransactionId transaction, List<BranchRequest> branches, Duration limit) {
        List<String> unconfirmed = branches.stream()
                .filter(branch -> !Vote.READ_ONLY.wireName().equals(branch.vote()))
                .map(BranchRequest::participant)
                .distinct()
                .toList();
        String body = json.write(new CommitRequest(null, null, branches, "completion"));
        long deadline = System.nanoTime() + limit.toNanos();
        int attempt = 0;
        try {
            for (Duration remaining = limit;
                    remaining.toMillis() > 0;
                    remaining = Duration.ofNanos(deadline - System.nanoTime())) {
                // Not hedged, because a node that waits for branches is expected to be slow.
                RequestResult reply = transport.sendAndWait(
                        attempt, "POST", DecisionClient.path(transaction, "commit"), AWAIT_HEADERS, body, remaining);
                if (!(CommitReply.of(reply, ResponseBodies::decision) instanceof CommitReply.Committed committed)) {
                    LOG.debug(
                            "Could not determine whether a commit is complete, transaction={}, reply={}",
                            transaction,
                            reply);
                    attempt++;
                } else if (committed.completed()) {
                    return List.of();
                } else if (reply instanceof RequestResult.Responded response) {
                    List<JsonValue> open = openBranches(response);
                    if (!open.isEmpty()) {
                        unconfirmed = participants(open);
                        // Only an operator can finish a hazard.
                        if (open.stream().allMatch(branch -> state(branch).equals("hazard"))) {
                            break;
                        }
                    }
                }
                pause(reply, deadline);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return unconfirmed;
    }

    private static List<JsonValue> openBranches(RequestResult.Responded response) {
        return ResponseBodies.tree(response.body())
                .path("branches")
                .valueStream()
                .filter(branch -> !List.of("committed", "aborted", "read-only").contains(state(branch)))
                .toList();
    }

    private static String state(JsonValue branch) {
        return branch.path("state").asString("");
    }

    private static List<String> participants(List<JsonValue> branches) {
        return branches.stream()
                .map(branch -> branch.path("participant").asString(""))
                .distinct()
                .toList();
    }

    /** Pauses before the next request, because nodes may reject it or be configured not to wait for branches. */
    private static void pause(RequestResult reply, long deadline) throws InterruptedException {
        Duration retryAfter =
                reply instanceof RequestResult.NotDelivered refused ? refused.retryAfter() : Duration.ZERO;
        TimeUnit.NANOSECONDS.sleep(
                Math.min(Math.max(retryAfter.toNanos(), PAUSE.toNanos()), deadline - System.nanoTime()));
    }
}
