package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.ClusterNodes;

/** The cluster's feature level is too low for the command, which had and will have no effect. */
public final class LevelTooLowException extends UnavailableException {

    LevelTooLowException(int requiredLevel, ClusterNodes nodes) {
        super(nodes.explainBelow(requiredLevel), null);
    }
}
