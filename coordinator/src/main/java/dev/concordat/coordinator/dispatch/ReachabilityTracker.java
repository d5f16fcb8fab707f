package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.protocol.ParticipantName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each participant's latest call result until it is compared with the reachability in the log. Only changes are
 * reported: the first call that fails to arrive, and the first that arrives again. Not thread-safe.
 */
final class ReachabilityTracker {

    private final CircuitBreakers circuitBreakers;
    private final Map<ParticipantName, LastResult> latest = new TreeMap<>();

    ReachabilityTracker(CircuitBreakers circuitBreakers) {
        this.circuitBreakers = circuitBreakers;
    }

    private record LastResult(@Nullable String error) {}

    /**
     * Records a call result.
     *
     * @param error why the call did not arrive; null if it arrived
     */
    void record(ParticipantName participant, @Nullable String error) {
        latest.put(participant, new LastResult(error));
    }

    /** Returns commands for the changes that are not in the log yet, each change once. */
    List<Command> drainChanges(CoordinatorState state) {
        List<Command> changes = new ArrayList<>();
        latest.forEach((participant, result) -> {
            boolean hasOutage = state.directory().outageOf(participant) != null;
            boolean reached = result.error() == null;
            if (hasOutage ? reached : !reached && circuitBreakers.stateOf(participant) != CircuitState.CLOSED) {
                changes.add(new Command.ReportReach(participant, result.error()));
            }
        });
        latest.clear();
        return changes;
    }
}
