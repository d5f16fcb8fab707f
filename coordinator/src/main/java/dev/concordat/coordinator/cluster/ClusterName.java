package dev.concordat.coordinator.cluster;

/**
 * Identifies the cluster.
 *
 * @param cluster part of the names of prepared transactions, so a restore keeps it
 * @param generation incremented by each restore; separates the log of the new cluster from that of the lost one
 */
public record ClusterName(String cluster, int generation) {

    /** Returns the name of the log, which in the first generation is the cluster's name. */
    public String logName() {
        return generation == 1 ? cluster : cluster + "/" + generation;
    }
}
