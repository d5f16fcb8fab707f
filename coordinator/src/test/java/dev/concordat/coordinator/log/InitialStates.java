package dev.concordat.coordinator.log;

import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.coordinator.transaction.CoordinatorState;
import java.util.List;
import java.util.Map;

/** The states in which tests start a cluster. */
public final class InitialStates {

    private InitialStates() {}

    /** Returns an empty state that accepts requests. */
    public static CoordinatorState atFloor() {
        CoordinatorState empty = CoordinatorState.empty();
        return CoordinatorState.restore(
                empty.policy(),
                empty.now(),
                empty.horizon(),
                empty.table().lostUntil(),
                ClusterNodes.of(FeatureLevels.FLOOR, List.of()),
                List.of(),
                List.of(),
                List.of(),
                Map.of());
    }
}
