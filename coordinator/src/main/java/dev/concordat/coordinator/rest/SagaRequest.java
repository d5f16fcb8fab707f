package dev.concordat.coordinator.rest;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The body of a request that begins a saga. It differs from that of a transaction only in the limit of its timeout. */
record SagaRequest(
        @Nullable String name,
        @Nullable Duration timeout,
        @Nullable String label) {}
