package dev.concordat.coordinator.runtime;

import java.time.Duration;

/**
 * This node's limits for sagas. They are not replicated, because the entry that begins a saga carries its timeout.
 *
 * @param maxLifetime the maximum timeout
 */
public record SagaLimits(Duration maxLifetime) {}
