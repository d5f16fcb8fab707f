package dev.concordat.coordinator.cut;

import java.util.List;

/** The work that is done while the gate is closed. Not thread-safe. */
sealed interface CutAttempt permits ExportAttempt, GateAttempt {

    /** Starts the work, after the drain. */
    void export();

    /** Responds to the callers, after the validation. */
    void succeed(long now);

    /** Undoes the work, and returns the requests that have no response yet. */
    List<CutWaiter> abandon(String reason);
}
