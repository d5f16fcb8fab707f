package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.AbortRequest;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.GroupedCommit;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.ReceiptsHeader;
import dev.concordat.protocol.internal.json.Json;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sends commit and abort requests. */
final class DecisionClient {

    private static final int TOO_LARGE = 413;

    private final Json json = Json.wire();
    private final CoordinatorTransport transport;

    DecisionClient(CoordinatorTransport transport) {
        this.transport = transport;
    }

    CommitReply commit(
            TransactionId transaction,
            List<BranchRequest> branches,
            Map<BranchId, Long> receipts,
            Map<String, String> otherHeaders,
            RequestBudget requestBudget,
            CommitMode mode) {
        Map<String, String> headers = new HashMap<>(otherHeaders);
        if (!receipts.isEmpty()) {
            headers.put(ReceiptsHeader.NAME, ReceiptsHeader.format(receipts, null));
        }
        GroupedCommit item = new GroupedCommit(
                transaction.value(), branches, headers.get(TraceParent.NAME), headers.get(ReceiptsHeader.NAME));
        Duration votingTimeout = item.needsVotes() ? requestBudget.votingTimeout() : null;
        String body = json.write(new CommitRequest(null, votingTimeout, branches, "decision"));
        RequestResult reply = transport.commit(item, path(transaction, "commit"), body, headers, requestBudget, mode);
        return CommitReply.of(reply, ResponseBodies::decision);
    }

    CommitReply abort(
            TransactionId transaction,
            String reason,
            List<BranchRequest> branches,
            Map<String, String> headers,
            Duration budget) {
        String body = json.write(new AbortRequest(reason, branches));
        RequestResult reply = transport.post(path(transaction, "abort"), body, headers, RequestBudget.of(budget));
        if (!branches.isEmpty()
                && reply instanceof RequestResult.Responded response
                && response.status() == TOO_LARGE) {
            // The list and the enlisted branches exceed the limit together. Recovery rolls back the listed ones.
            return abort(transaction, reason, List.of(), headers, budget);
        }
        return CommitReply.of(reply, ResponseBodies::decision);
    }

    static String path(TransactionId transaction, String call) {
        return "/v1/transactions/" + transaction + "/" + call;
    }
}
