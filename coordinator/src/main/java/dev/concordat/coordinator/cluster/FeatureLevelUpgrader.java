package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.transaction.ClusterNodes;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** Raises the cluster's feature level once every member has announced that it supports a higher one. */
@Component
final class FeatureLevelUpgrader {

    private static final Logger LOGGER = LoggerFactory.getLogger(FeatureLevelUpgrader.class);

    private final ReplicatedLog log;
    private final Coordinator coordinator;

    FeatureLevelUpgrader(ReplicatedLog log, Coordinator coordinator) {
        this.log = log;
        this.coordinator = coordinator;
    }

    /** Checks once, and only on the leader. Standby nodes count too, because they read the same log. */
    void raiseIfSupported() {
        LogStatus status = log.status();
        if (!status.ready()) {
            return;
        }
        List<String> members =
                status.members().stream().map(LogStatus.Member::node).toList();
        ClusterNodes nodes = coordinator.applied().nodes();
        int commonLevel = nodes.commonLevel(members);
        if (commonLevel > nodes.level()) {
            coordinator.raiseLevel(commonLevel, members);
            LOGGER.atInfo()
                    .addKeyValue("level", coordinator.applied().nodes().level())
                    .log("Feature level of the cluster");
        }
    }
}
