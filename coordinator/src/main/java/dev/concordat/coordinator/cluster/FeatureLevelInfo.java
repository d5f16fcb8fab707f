package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.ClusterNodes;
import dev.concordat.protocol.internal.BuildVersion;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.stereotype.Component;

/** Publishes the nodes' versions and feature levels at {@code /actuator/info}. */
@Component
final class FeatureLevelInfo implements InfoContributor {

    private final Coordinator coordinator;

    FeatureLevelInfo(Coordinator coordinator) {
        this.coordinator = coordinator;
    }

    @Override
    public void contribute(Info.Builder builder) {
        ClusterNodes clusterNodes = coordinator.applied().nodes();
        Map<String, Object> nodes = new LinkedHashMap<>();
        for (ClusterNode node : clusterNodes.nodes().values()) {
            nodes.put(node.node(), Map.of("featureLevel", node.level(), "build", node.build()));
        }
        builder.withDetail("build", BuildVersion.current())
                .withDetail(
                        "featureLevel", Map.of("active", clusterNodes.level(), "supported", FeatureLevels.supported()))
                .withDetail("nodes", nodes);
    }
}
