package dev.concordat.coordinator.history;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.protocol.TransactionId;

/** The reader of a node without a history. It throws a problem that explains how to enable one. */
final class DisabledHistoryReader implements HistoryReader {

    @Override
    public StoredTransaction find(TransactionId id) {
        throw disabled();
    }

    @Override
    public HistoryPage search(TransactionSearch search) {
        throw disabled();
    }

    @Override
    public ActionPage search(ActionSearch search) {
        throw disabled();
    }

    private static ProblemException disabled() {
        return Problem.HISTORY_OFF.because(
                "This node keeps no history: set concordat.history.url to the JDBC URL of a PostgreSQL"
                        + " database, on every node. Transactions of the last hours are at /v1/transactions.");
    }
}
