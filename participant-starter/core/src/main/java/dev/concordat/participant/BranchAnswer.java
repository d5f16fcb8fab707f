package dev.concordat.participant;

import dev.concordat.protocol.WireName;
import org.jspecify.annotations.Nullable;

/**
 * A resource's response to a prepare, commit or abort order.
 *
 * @param result the vote, commit result or abort result that matches the order
 * @param detail a human-readable explanation
 * @deprecated The package {@code dev.concordat.participant.spi} has a typed result for each order.
 */
@Deprecated
public record BranchAnswer(WireName result, @Nullable String detail) {}
