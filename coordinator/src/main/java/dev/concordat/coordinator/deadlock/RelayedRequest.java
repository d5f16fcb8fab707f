package dev.concordat.coordinator.deadlock;

import dev.concordat.protocol.WaitsRequest;
import org.jspecify.annotations.Nullable;

/** A request for the leader: a report, or without one a query for the recent deadlocks. */
record RelayedRequest(@Nullable WaitsRequest report) {}
