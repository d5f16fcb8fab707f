package dev.concordat.coordinator.history;

import dev.concordat.coordinator.web.request.Parameters;
import dev.concordat.coordinator.web.request.Texts;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A query for one page of operator actions, newest first. Absent criteria match everything.
 *
 * @param timeRange the time range of the action
 * @param action the kind of action
 * @param after the last action of the previous page; action ids have the format of transaction ids
 */
record ActionSearch(
        TimeRange timeRange,
        @Nullable String operator,
        @Nullable String action,
        @Nullable TransactionId transaction,
        int limit,
        @Nullable TransactionId after) {

    /** Parses the query parameters. */
    static ActionSearch parse(
            TimeRange timeRange,
            @Nullable String operator,
            @Nullable String action,
            @Nullable String transaction,
            @Nullable String limit,
            @Nullable String after) {
        return new ActionSearch(
                timeRange,
                Parameters.pasted("operator", operator, text -> Texts.validate(text, Texts.MAX_NAME)),
                Parameters.keyword("action", action, text -> Texts.validate(text, Texts.MAX_NAME)),
                Parameters.pasted("transaction", transaction, TransactionId::parse),
                Parameters.limit(limit, HistoryController.DEFAULT_LIMIT, HistoryController.MAX_LIMIT),
                Parameters.pasted("after", after, TransactionId::parse));
    }

    boolean matches(ActionView view) {
        return (timeRange.from() == null || !view.at().isBefore(timeRange.from()))
                && (timeRange.to() == null || view.at().isBefore(timeRange.to()))
                && (operator == null || operator.equals(view.operator()))
                && (action == null || action.equals(view.action()))
                && (transaction == null || transaction.value().equals(view.transaction()))
                && (after == null || view.id().compareTo(after.value()) < 0);
    }

    /** Returns the page of the found actions, which include one more than the limit if another page follows. */
    HistoryReader.ActionPage page(List<ActionView> found) {
        boolean isLast = found.size() <= limit;
        List<ActionView> items = isLast ? found : found.subList(0, limit);
        return new HistoryReader.ActionPage(
                items, isLast ? null : items.getLast().id());
    }
}
