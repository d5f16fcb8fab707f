package dev.concordat.coordinator.cluster;

/** The body of a request to transfer leadership. */
public record LeaderRequest(String node) {}
