package dev.concordat.participant.internal.coordinator.client;

/**
 * What a cluster reports about itself.
 *
 * @param acceptsTransactions whether it has a leader and is not closed after a restore
 */
public record ClusterState(String id, boolean acceptsTransactions) {}
