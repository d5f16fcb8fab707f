package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.internal.DisplayNames;
import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.protocol.internal.json.JsonValue;
import java.time.Duration;
import java.util.stream.Collectors;

/**
 * Explains a call that timed out while its callee waited for a row. The callee is still waiting and cannot respond, but it has
 * reported the wait to the coordinators for deadlock detection.
 */
final class RemoteLockWaits {

    /** A wait is reported after 250 ms, so a younger transaction is not worth a request. */
    private static final Duration MIN_AGE = Duration.ofMillis(500);

    private static final Duration BUDGET = Duration.ofMillis(500);
    private static final int MAX_SHOWN = 2;

    private RemoteLockWaits() {}

    /** Adds the waits to the scope's failure notes, once. It must run before the abort, which ends them. */
    static void lookUp(BranchScope scope, CoordinatorClient coordinators) {
        if (scope.failures().hasUnexplainedSilence() && scope.age().compareTo(MIN_AGE) >= 0) {
            RequestResult result = coordinators
                    .transport()
                    .send("GET", "/v1/transactions/" + scope.transaction() + "/waits", null, BUDGET);
            scope.failures()
                    .setLockWaits(result instanceof RequestResult.Responded response ? describe(response.body()) : "");
        }
    }

    private static String describe(String body) {
        try {
            return Json.wire()
                    .tree(body)
                    .path("items")
                    .valueStream()
                    .limit(MAX_SHOWN)
                    .map(RemoteLockWaits::describe)
                    .collect(Collectors.joining("; "));
        } catch (JsonException notFromACoordinator) {
            return "";
        }
    }

    private static String describe(JsonValue wait) {
        String tables = DisplayNames.of(wait.path("tables").asString(""));
        String holder = wait.path("holder").asString("");
        return wait.path("participant").asString("a service") + " was waiting for a lock"
                + (tables.isEmpty() ? "" : " on " + tables)
                + (holder.isEmpty() ? "" : ", held by transaction " + holder);
    }
}
