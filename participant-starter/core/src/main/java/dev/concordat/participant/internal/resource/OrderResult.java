package dev.concordat.participant.internal.resource;

import dev.concordat.protocol.WireName;
import org.jspecify.annotations.Nullable;

/**
 * A resource's response to a prepare, commit or abort order.
 *
 * @param result the vote, commit result or abort result that matches the order
 * @param detail a human-readable explanation
 */
public record OrderResult(WireName result, @Nullable String detail) {}
