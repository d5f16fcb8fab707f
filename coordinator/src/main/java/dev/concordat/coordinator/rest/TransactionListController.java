package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.runtime.TransactionQuery;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.Label;
import dev.concordat.coordinator.transaction.Status;
import dev.concordat.coordinator.web.request.Durations;
import dev.concordat.coordinator.web.request.Parameters;
import dev.concordat.coordinator.web.request.Texts;
import dev.concordat.protocol.SagaView;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * Lists transactions in pages, newest first. A caller sees all or none: a partial list would suggest that nothing else
 * is in doubt, so the client role cannot list.
 */
@RestController
@Tag(name = "Transactions")
final class TransactionListController {

    private final Coordinator coordinator;
    private final ViewMapper viewMapper;

    TransactionListController(Coordinator coordinator, ViewMapper viewMapper) {
        this.coordinator = coordinator;
        this.viewMapper = viewMapper;
    }

    /**
     * A page of transactions.
     *
     * @param next the value of {@code after} for the next page; absent on the last page
     */
    record Page(List<TransactionView> items, @Nullable String next) {}

    @GetMapping("/v1/transactions")
    @AllowedTo(Role.VIEWER)
    @Operation(
            operationId = "list",
            summary = "List transactions, newest first",
            description =
                    "All given criteria must match. status may also be suspended, a subset of active; label ignores case;"
                            + " olderThan is a duration (PT5M); limit is 1 to 500"
                            + " (default 50); after is the value of next from the previous page.")
    @ApiResponse(responseCode = "200", description = "a page")
    Page list(
            @RequestParam @Nullable String status,
            @RequestParam @Nullable String participant,
            @RequestParam @Nullable String name,
            @RequestParam @Nullable String label,
            @RequestParam @Nullable String olderThan,
            @RequestParam @Nullable String limit,
            @RequestParam @Nullable String after) {
        int size = Parameters.limit(limit, TransactionQuery.DEFAULT_LIMIT, TransactionQuery.MAX_LIMIT);
        boolean onlySuspended = SagaView.SUSPENDED.equals(Parameters.keyword("status", status, word -> word));
        TransactionQuery.Page page = coordinator.list(new TransactionQuery(
                onlySuspended ? Status.ACTIVE : Parameters.keyword("status", status, Status::fromWire),
                Parameters.participant(participant),
                Parameters.parseOptional("name", name, text -> Texts.validate(text, Texts.MAX_NAME)),
                Parameters.parseOptional("olderThan", olderThan, Durations::parse),
                size,
                Parameters.pasted("after", after, TransactionId::parse),
                Label.of(Parameters.label(label)),
                onlySuspended));
        return new Page(
                page.items().stream().map(viewMapper::of).toList(),
                page.next() == null ? null : page.next().value());
    }
}
