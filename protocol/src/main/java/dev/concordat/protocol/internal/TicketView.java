package dev.concordat.protocol.internal;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to a valid {@link TicketRequest}: what an initiator's starter would send with the call.
 *
 * @param name the transaction's name, if it has one
 * @param locked whether the transaction holds locks
 * @param holders the participants that hold a reported branch open
 */
public record TicketView(@Nullable String name, Duration timeLeft, boolean locked, List<String> holders) {}
