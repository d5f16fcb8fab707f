package dev.concordat.participant.internal.transaction.resource;

import dev.concordat.protocol.WireName;
import org.jspecify.annotations.Nullable;

/**
 * The response to an order of any kind, as it is sent to the coordinator. Resources return typed outcomes, which
 * {@link PhaseTwo} converts.
 *
 * @param result the vote, commit result or abort result that matches the order
 * @param detail a human-readable explanation
 */
public record OrderResult(WireName result, @Nullable String detail) {}
