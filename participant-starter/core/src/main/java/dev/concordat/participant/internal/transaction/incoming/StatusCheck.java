package dev.concordat.participant.internal.transaction.incoming;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.CallDecision;
import dev.concordat.participant.internal.transaction.context.UndoneCalls;
import dev.concordat.participant.internal.transaction.outgoing.Redirect;
import dev.concordat.protocol.TransactionHeader;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares the decision on a call with the status that leaves this service, for callers that cannot do so themselves: a plain REST
 * caller, and a client that follows a redirect without showing it to its starter. Thread-safe.
 */
public final class StatusCheck implements ResponseGate {

    private final TransactionHeader header;
    private final @Nullable TicketCall ticket;
    private final String route;
    private final AtomicBoolean handled = new AtomicBoolean();
    private volatile boolean undone;

    /** {@code ticket} is null unless the caller is a plain REST caller. */
    public StatusCheck(TransactionHeader header, @Nullable TicketCall ticket, String route) {
        this.header = header;
        this.ticket = ticket;
        this.route = route;
    }

    /** The response of a forwarded call has already passed the holder's error pages, so its status may contradict its decision. */
    @Override
    public Optional<Problem> beforeSend(int status, Function<String, @Nullable String> headers) {
        CallDecision decision = CallDecision.parse(headers.apply(CallDecision.HEADER), header.branch())
                .orElse(CallDecision.KEPT);
        undone = decision == CallDecision.UNDONE;
        return ticket == null
                ? Optional.empty()
                : ticket.beforeSend(decision == CallDecision.KEPT ? status : Problem.CONFLICT, headers)
                        .or(() -> onStatus(status));
    }

    /** Returns the problem to send instead of a status that was set after the decision, if any. May block. */
    public Optional<Problem> onStatus(int status) {
        boolean unchecked = ticket != null || (Redirect.isRedirect(status) && !header.redirectsReported());
        if (!undone || status >= Problem.BAD_REQUEST || !unchecked || handled.getAndSet(true)) {
            return Optional.empty();
        }
        String cause = UndoneCalls.explain(route);
        if (ticket != null && ticket.tryAbort(new AbortCause(AbortCode.UNDONE_CALL, cause))) {
            return Optional.empty();
        }
        return Optional.of(
                new Problem(Problem.CONFLICT, AbortCode.UNDONE_CALL.wireName(), "The call is undone", cause));
    }
}
