package dev.concordat.outbox.internal.relay;

import java.time.Duration;

/** The settings that all relays share. */
public record RelaySettings(Duration pollInterval, int batchSize, RelayHook hook) {}
