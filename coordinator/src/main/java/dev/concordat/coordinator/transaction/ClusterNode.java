package dev.concordat.coordinator.transaction;

/**
 * A coordinator node, as it announced itself.
 *
 * @param url the URL at which clients reach the node
 * @param level the highest feature level that its version can read and write
 * @param build its version, for display; empty until the node has announced itself
 */
public record ClusterNode(String node, String url, int level, String build) {

    /** Returns the entry of an added node, whose URL an operator has given and whose version is not known yet. */
    public static ClusterNode unannounced(String node, String url, int activeLevel) {
        return new ClusterNode(node, url, activeLevel, "");
    }

    boolean hasAnnounced() {
        return !build.isEmpty();
    }
}
