package dev.concordat.coordinator.history;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.protocol.TransactionId;

/** The reader of a node without a history. It throws a problem that explains how to enable one. */
final class NoHistory implements HistoryReader {

    @Override
    public Found find(TransactionId id) {
        throw off();
    }

    @Override
    public HistoryPage search(TransactionSearch search) {
        throw off();
    }

    @Override
    public ActionPage search(ActionSearch search) {
        throw off();
    }

    private static ProblemException off() {
        return Problem.HISTORY_OFF.because(
                "This node keeps no history: set concordat.history.url to the JDBC URL of a PostgreSQL"
                        + " database, on every node. Transactions of the last hours are at /v1/transactions.");
    }
}
