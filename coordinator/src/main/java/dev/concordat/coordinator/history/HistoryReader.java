package dev.concordat.coordinator.history;

import dev.concordat.protocol.TransactionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Searches the history. Methods block for a few seconds at most. Thread-safe.
 *
 * <p>All methods throw a {@link dev.concordat.coordinator.web.problem.ProblemException} if the database does not
 * respond.
 */
interface HistoryReader {

    /**
     * A transaction that was found.
     *
     * @param owner the owning principal; null if there is none
     */
    record StoredTransaction(
            HistoryView transaction, @Nullable String owner) {}

    /**
     * One page of transactions.
     *
     * @param next the value of {@code after} for the next page; absent on the last page
     * @param gaps absent if the searched time range has none
     */
    record HistoryPage(
            List<HistoryView> items,
            @Nullable String next,
            @Nullable List<GapView> gaps) {}

    /**
     * One page of operator actions.
     *
     * @param next the value of {@code after} for the next page; absent on the last page
     */
    record ActionPage(List<ActionView> items, @Nullable String next) {}

    @Nullable
    StoredTransaction find(TransactionId id);

    HistoryPage search(TransactionSearch search);

    ActionPage search(ActionSearch search);
}
