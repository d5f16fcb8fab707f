package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Header;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.internal.Origin;
import org.jspecify.annotations.Nullable;

/**
 * The identity on whose behalf a request is made.
 *
 * @param principal the name under which the caller owns transactions; {@link Header#ANONYMOUS} if it has no name of its
 *     own; null for a caller without identity that is exempt from ownership checks
 * @param operator the name that is recorded when the caller decides another principal's transaction, or null if it may
 *     not do that
 * @param trace the trace that the request belongs to, or null
 * @param origin where the request's transaction began, or null if the caller has not sent that
 */
public record Requester(
        @Nullable String principal,
        @Nullable String operator,
        @Nullable TraceParent trace,
        @Nullable Origin origin) {

    /** A requester without identity, which is exempt from ownership checks. */
    public static final Requester UNIDENTIFIED = new Requester(null, null, null);

    public Requester(@Nullable String principal, @Nullable String operator, @Nullable TraceParent trace) {
        this(principal, operator, trace, null);
    }
}
