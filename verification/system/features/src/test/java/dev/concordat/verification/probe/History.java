package dev.concordat.verification.probe;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The events that one run recorded.
 *
 * @param writes all attempted writes, identified by their marks
 * @param units all units that were opened
 * @param ended whether each unit succeeded, by number; a missing unit had not ended
 * @param cut the units that had not ended when their process was killed, or whose database was killed during their commit
 * @param scopes the run's global transactions, by unit number
 */
record History(
        List<Write> writes,
        List<Unit> units,
        Map<Integer, Boolean> ended,
        Set<Integer> cut,
        Map<Integer, GlobalScope> scopes) {
    History {
        writes = List.copyOf(writes);
        units = List.copyOf(units);
        ended = Map.copyOf(ended);
        cut = Set.copyOf(cut);
        scopes = Map.copyOf(scopes);
    }

    /** A written row, with its unit and its database. */
    record Write(String mark, Unit unit, Place place) {}

    /** A database of a service. */
    record Place(Step.Service service, Step.Store store) implements Serializable {}

    /** A global transaction as seen by its initiator. */
    record GlobalScope(String transaction, View view) {}

    /** The outcome that the initiator of a global transaction observed. */
    enum View {
        /** The transactional method returned normally. */
        RETURNED,
        /** The method failed, for any reason, with no indication that the transaction might have committed. */
        FAILED,
        /** The outcome is unknown. */
        UNKNOWN
    }
}
