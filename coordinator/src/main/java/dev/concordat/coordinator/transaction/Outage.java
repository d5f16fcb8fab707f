package dev.concordat.coordinator.transaction;

/**
 * The leader's finding that a participant is unreachable.
 *
 * @param since log time of the leader's report
 * @param error why the last call did not arrive
 */
public record Outage(LogTime since, String error) {}
