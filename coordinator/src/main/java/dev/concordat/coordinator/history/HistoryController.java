package dev.concordat.coordinator.history;

import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.Label;
import dev.concordat.coordinator.transaction.Status;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.coordinator.web.request.Parameters;
import dev.concordat.coordinator.web.request.Texts;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.SagaView;
import dev.concordat.protocol.TransactionId;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Serves completed transactions from the history, long after the coordinators have forgotten them. */
@RestController
@RequestMapping("/v1/history")
@Tag(name = "History")
final class HistoryController {

    static final int DEFAULT_LIMIT = 50;
    static final int MAX_LIMIT = 500;

    static final String PAGING = " limit is 1 to 500 (default 50); after is the value of next from the previous page.";

    private final @Nullable HistoryReader history;
    private final Identifiers identifiers;

    HistoryController(ObjectProvider<HistoryReader> history, Identifiers identifiers) {
        this.history = history.getIfAvailable();
        this.identifiers = identifiers;
    }

    @GetMapping("/{id}")
    @AllowedTo({Role.CLIENT, Role.VIEWER})
    @Operation(
            operationId = "getFinished",
            summary = "Show a finished transaction, even one that the coordinators no longer retain",
            description = "A transaction is recorded within seconds of its completion, and kept for"
                    + " concordat.history.keep.")
    @ApiResponse(responseCode = "200", description = "the transaction")
    HistoryView get(@PathVariable String id, HttpServletRequest http) {
        TransactionId transaction = identifiers.transaction(id);
        HistoryReader.StoredTransaction storedTransaction = requireHistory().find(transaction);
        if (storedTransaction == null) {
            throw Problem.TRANSACTION_UNKNOWN
                    .because("The history does not contain this transaction: it has not completed, completed longer"
                            + " ago than concordat.history.keep, or never existed. Transactions that have not completed"
                            + " are at /v1/transactions.")
                    .withTransaction(transaction);
        }
        if (!Callers.of(http).mayRead(storedTransaction.owner())) {
            throw Problem.FORBIDDEN
                    .because(
                            "The transaction belongs to another principal: its owner, viewers and operators may read it.")
                    .withTransaction(transaction);
        }
        return storedTransaction.transaction();
    }

    @GetMapping
    @AllowedTo({Role.CLIENT, Role.VIEWER})
    @Operation(
            operationId = "searchHistory",
            summary = "Search finished transactions, newest first",
            description = "All given criteria must match. from (inclusive) and to (exclusive) are timestamps such"
                    + " as 2026-03-01T12:00:00Z and apply to the creation time; reason is the abort reason; label ignores case."
                    + PAGING
                    + " gaps lists the periods for which transactions may be missing.")
    @ApiResponse(responseCode = "200", description = "a page")
    HistoryReader.HistoryPage transactions(
            @RequestParam @Nullable String from,
            @RequestParam @Nullable String to,
            @RequestParam @Nullable String status,
            @RequestParam @Nullable String participant,
            @RequestParam @Nullable String name,
            @RequestParam @Nullable String label,
            @RequestParam @Nullable String reason,
            @RequestParam @Nullable String limit,
            @RequestParam @Nullable String after,
            HttpServletRequest http) {
        TransactionSearch search = new TransactionSearch(
                timeRange(from, to),
                Parameters.keyword(
                        "status",
                        status,
                        word -> word.equals(SagaView.SUSPENDED) ? Status.ACTIVE : Status.fromWire(word)),
                Parameters.participant(participant),
                Parameters.parseOptional("name", name, text -> Texts.validate(text, Texts.MAX_NAME)),
                Parameters.keyword("reason", reason, AbortReason::fromWire),
                Callers.of(http).hasAnyRole(Role.VIEWER)
                        ? null
                        : Callers.of(http).principal(),
                Parameters.limit(limit, DEFAULT_LIMIT, MAX_LIMIT),
                Parameters.pasted("after", after, TransactionId::parse),
                Label.of(Parameters.label(label)));
        return requireHistory().search(search);
    }

    @GetMapping("/actions")
    @AllowedTo(Role.VIEWER)
    @Operation(
            operationId = "searchActions",
            summary = "Search operator actions, newest first",
            description = "All given criteria must match. from (inclusive) and to (exclusive) are timestamps such"
                    + " as 2026-03-01T12:00:00Z and apply to the time of the action; action is its kind, such"
                    + " as resolve or retry." + PAGING)
    @ApiResponse(responseCode = "200", description = "a page")
    HistoryReader.ActionPage actions(
            @RequestParam @Nullable String from,
            @RequestParam @Nullable String to,
            @RequestParam @Nullable String operator,
            @RequestParam @Nullable String action,
            @RequestParam @Nullable String transaction,
            @RequestParam @Nullable String limit,
            @RequestParam @Nullable String after) {
        ActionSearch search = ActionSearch.parse(timeRange(from, to), operator, action, transaction, limit, after);
        return requireHistory().search(search);
    }

    private HistoryReader requireHistory() {
        if (history == null) {
            throw Problem.HISTORY_OFF.because(
                    "This node keeps no history: set concordat.history.url to the JDBC URL of a PostgreSQL"
                            + " database, on every node. Transactions of the last hours are at /v1/transactions.");
        }
        return history;
    }

    static TimeRange timeRange(@Nullable String from, @Nullable String to) {
        TimeRange timeRange = new TimeRange(Parameters.instant("from", from), Parameters.instant("to", to));
        if (timeRange.isEmpty()) {
            throw Problem.INVALID_REQUEST.because("The time range is empty: from must be earlier than to.");
        }
        return timeRange;
    }
}
