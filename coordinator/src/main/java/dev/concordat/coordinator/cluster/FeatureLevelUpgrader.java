package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.coordinator.transaction.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * Raises the cluster's feature level: to the floor unless a member has announced a lower level, and beyond it once every
 * member has announced a higher one. Standby nodes count too, because they read the same log.
 */
@Component
final class FeatureLevelUpgrader {

    private static final Logger LOGGER = LoggerFactory.getLogger(FeatureLevelUpgrader.class);

    private final ReplicatedLog log;
    private final Coordinator coordinator;

    FeatureLevelUpgrader(ReplicatedLog log, Coordinator coordinator) {
        this.log = log;
        this.coordinator = coordinator;
    }

    /** Checks once. Every member does, because a leader of the previous release has a lower floor. */
    void raiseIfSupported() {
        if (nextRaise(coordinator.applied().nodes()) == null) {
            return;
        }
        // The applied state may lack the announcement of an older node.
        Command.RaiseLevel raise = nextRaise(coordinator.read().nodes());
        if (raise != null) {
            coordinator.raiseLevel(raise.level(), raise.members());
            LOGGER.atInfo()
                    .addKeyValue("level", coordinator.applied().nodes().level())
                    .log("Feature level of the cluster");
        }
    }

    private Command.@Nullable RaiseLevel nextRaise(ClusterNodes nodes) {
        return nextRaise(
                nodes,
                log.status().members().stream().map(LogStatus.Member::node).toList());
    }

    /** Returns null if the level cannot rise. Pure. */
    static Command.@Nullable RaiseLevel nextRaise(ClusterNodes nodes, List<String> members) {
        int commonLevel = nodes.commonLevel(members);
        if (commonLevel > nodes.level()) {
            return new Command.RaiseLevel(commonLevel, members);
        }
        List<String> announced = nodes.announced(members);
        return nodes.level() < FeatureLevels.FLOOR && nodes.commonLevel(announced) >= FeatureLevels.FLOOR
                ? new Command.RaiseLevel(FeatureLevels.FLOOR, announced)
                : null;
    }
}
