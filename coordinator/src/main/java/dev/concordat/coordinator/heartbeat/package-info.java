/**
 * Aborts the transactions of an initiator that has stopped sending heartbeats (ADR 101). Every node relays its reports to the
 * leader, which keeps them in memory. A wrong or missing report can cost an abort or delay one, but never atomicity.
 */
@NullMarked
package dev.concordat.coordinator.heartbeat;

import org.jspecify.annotations.NullMarked;
