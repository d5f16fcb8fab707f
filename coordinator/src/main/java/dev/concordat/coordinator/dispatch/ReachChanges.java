package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.Circuit;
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
final class ReachChanges {

    private final Circuits circuits;
    private final Map<ParticipantName, Reach> heard = new TreeMap<>();

    ReachChanges(Circuits circuits) {
        this.circuits = circuits;
    }

    private record Reach(@Nullable String error) {}

    /**
     * Records a call result.
     *
     * @param error why the call did not arrive; null if it arrived
     */
    void heard(ParticipantName participant, @Nullable String error) {
        heard.put(participant, new Reach(error));
    }

    /** Returns commands for the changes that are not in the log yet, each change once. */
    List<Command> changes(CoordinatorState state) {
        List<Command> changes = new ArrayList<>();
        heard.forEach((participant, reach) -> {
            boolean isOut = state.directory().outageOf(participant) != null;
            boolean reached = reach.error() == null;
            if (isOut ? reached : !reached && circuits.of(participant) != Circuit.CLOSED) {
                changes.add(new Command.ReportReach(participant, reach.error()));
            }
        });
        heard.clear();
        return changes;
    }
}
