package dev.concordat.coordinator.transaction;

/**
 * A coordinator node, as it announced itself.
 *
 * @param url the URL at which clients reach the node
 * @param level the highest feature level that its version can read and write
 * @param build its version, for display
 */
public record ClusterNode(String node, String url, int level, String build) {}
