package dev.concordat.verification.probe;

import java.util.List;
import java.util.Map;

/**
 * The state of the databases and the coordinator after a run has settled.
 *
 * @param rows the location of each row, by mark
 * @param prepared the names of transactions that are still prepared
 * @param decisions the decisions by transaction; a missing transaction was never decided
 */
record Findings(Map<String, List<History.Place>> rows, List<String> prepared, Map<String, Decision> decisions) {
    Findings {
        rows = Map.copyOf(rows);
        prepared = List.copyOf(prepared);
        decisions = Map.copyOf(decisions);
    }

    /** The coordinators' decision. */
    enum Decision {
        COMMITTED,
        ABORTED
    }
}
