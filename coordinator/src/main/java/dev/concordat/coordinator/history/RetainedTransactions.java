package dev.concordat.coordinator.history;

import dev.concordat.coordinator.transaction.Aborting;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.LogTime;
import java.util.List;

/** Queries which ended transactions the coordinators' state still retains. Pure. */
final class RetainedTransactions {

    private RetainedTransactions() {}

    /** Returns the time from which all completed transactions are in the state. Earlier ones may be forgotten. */
    static LogTime since(CoordinatorState state) {
        return state.now().minus(state.policy().outcomeRetention());
    }

    /**
     * Returns the transactions that were decided to abort in the time range and still lack acknowledgements. They may
     * be forgotten in that state, so the history records them first.
     */
    static List<Decided> abortingSince(CoordinatorState state, LogTime from, LogTime to) {
        return state.table().unfinished().stream()
                .map(state.table()::find)
                .filter(Aborting.class::isInstance)
                .<Decided>map(Aborting.class::cast)
                .filter(aborting -> !aborting.decidedAt().isBefore(from)
                        && aborting.decidedAt().isBefore(to))
                .toList();
    }
}
