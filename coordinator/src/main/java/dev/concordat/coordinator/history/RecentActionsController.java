package dev.concordat.coordinator.history;

import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.CoordinatorState;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Lists the operator actions that the replicated state retains. */
@RestController
@Tag(name = "Operators")
final class RecentActionsController {

    private final ReplicatedLog log;

    RecentActionsController(ReplicatedLog log) {
        this.log = log;
    }

    @GetMapping("/v1/actions")
    @AllowedTo(Role.VIEWER)
    @Operation(
            operationId = "recentActions",
            summary = "List the last 200 operator actions, newest first",
            description =
                    "Needs no history. The criteria are those of /v1/history/actions. result is done, unchanged, refused,"
                            + " failed or unknown." + HistoryController.PAGING)
    @ApiResponse(responseCode = "200", description = "a page")
    HistoryReader.ActionPage actions(
            @RequestParam @Nullable String from,
            @RequestParam @Nullable String to,
            @RequestParam @Nullable String operator,
            @RequestParam @Nullable String action,
            @RequestParam @Nullable String transaction,
            @RequestParam @Nullable String limit,
            @RequestParam @Nullable String after) {
        ActionSearch search =
                ActionSearch.parse(HistoryController.timeRange(from, to), operator, action, transaction, limit, after);
        return search.page(state().actions().all().stream()
                .map(acted -> OperatorAction.of(acted).view())
                .filter(search::matches)
                .sorted(Comparator.comparing(ActionView::id).reversed())
                .toList());
    }

    /** Without a leader, returns what this node has applied, because the last actions may explain the outage. */
    private CoordinatorState state() {
        return log.read()
                .copy()
                .orTimeout(1, TimeUnit.SECONDS)
                .exceptionally(noLeader -> log.applied())
                .join();
    }
}
