package dev.concordat.coordinator.deadlock;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.concordat.protocol.WaitsRequest;
import org.jspecify.annotations.Nullable;

/** A request for the leader: a report, or without one a query for the waits of the transaction {@code waiter}, or else for the recent deadlocks. */
record RelayedRequest(
        @Nullable WaitsRequest report,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String waiter) {}
