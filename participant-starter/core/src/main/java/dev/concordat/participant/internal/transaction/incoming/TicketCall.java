package dev.concordat.participant.internal.transaction.incoming;

import dev.concordat.participant.internal.coordinator.client.TicketClient;
import dev.concordat.participant.internal.support.LogRate;
import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.CallDecision;
import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.branch.CallResult;
import dev.concordat.participant.internal.transaction.branch.CalleeFailure;
import dev.concordat.participant.internal.transaction.branch.Holders;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.branch.TransactionOrigin;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.internal.CallReport;
import dev.concordat.protocol.internal.ReceiptsHeader;
import dev.concordat.protocol.internal.TicketContext;
import dev.concordat.protocol.internal.TicketView;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call of a plain REST caller. It does what an initiator's starter would: it creates an ordinary context for the call, and
 * records the response, at the coordinators. Thread-safe.
 */
public final class TicketCall implements ResponseGate {

    private static final Logger LOG = LoggerFactory.getLogger(TicketCall.class);
    private static final LogRate VETO_LINES =
            new LogRate(count -> LOG.info("More calls aborted their transaction than were logged, leftOut={}", count));
    private static final int RADIX = 36;

    /** Six digits. A collision within one transaction aborts it, and longer ids would leave less room for nested calls. */
    private static final long CALL_IDS = 2_176_782_336L;

    private final TicketContext context;
    private final TicketView view;
    private final ParticipantName participant;
    private final OwningCluster cluster;
    private final TicketClient client;
    private final AtomicBoolean reported = new AtomicBoolean();

    /** Random, so that each execution of a repeated request is counted. The letter keeps it apart from numbers and tags. */
    private final BranchId call =
            new BranchId("c" + Long.toString(ThreadLocalRandom.current().nextLong(CALL_IDS), RADIX));

    TicketCall(
            TicketContext context,
            TicketView view,
            ParticipantName participant,
            OwningCluster cluster,
            TicketClient client) {
        this.context = context;
        this.view = view;
        this.participant = participant;
        this.cluster = cluster;
        this.client = client;
    }

    /** Returns the header with which the call is handled or forwarded. */
    public TransactionHeader header() {
        return new TransactionHeader(context.transaction(), view.timeLeft(), call)
                .withPrepare(PrepareMode.ON_REQUEST)
                .withCompactBranches()
                .withCluster(context.cluster())
                .withLocked(view.locked());
    }

    /** Returns the further parameters. They list no instances, because an unreported call may have left a holder. */
    public CallParameters parameters() {
        return new CallParameters(
                true,
                new Holders(0, view.holders()),
                null,
                null,
                new TransactionOrigin("a REST caller", Objects.requireNonNullElse(view.name(), "unnamed")));
    }

    /** Aborts the transaction because of this uncounted call. Returns whether the coordinators have confirmed that it has ended. */
    boolean tryAbort(AbortCause cause) {
        String sentence = "in " + participant + ", " + cause.sentence();
        logVeto(cause.detail());
        CallReport veto = new CallReport(context.ticket(), call.value(), participant.value(), List.of(), "", sentence);
        return Problem.relayed(client.report(context.transaction(), veto)).isPresent();
    }

    /** Reports the first response. Without a confirmation nothing is withdrawn, because the report may have been logged. */
    @Override
    public Optional<Problem> beforeSend(int status, Function<String, @Nullable String> headers) {
        if (reported.getAndSet(true)) {
            return Optional.empty();
        }
        CallResult result = CallResult.of(call, cluster, status, headers).orElse(null);
        if (result == null) {
            reportUncounted(headers);
            return Optional.empty();
        }
        TicketClient.Reply reply = client.report(
                context.transaction(),
                new CallReport(
                        context.ticket(),
                        call.value(),
                        participant.value(),
                        result.branches(),
                        ReceiptsHeader.format(result.receipts(), null),
                        storedVeto(result, headers)));
        if (reply instanceof TicketClient.Reply.Counted) {
            return Optional.empty();
        }
        reportUncounted(headers);
        Problem problem = Problem.relayed(reply).orElseGet(() -> unconfirmed(reply));
        return status >= Problem.BAD_REQUEST ? Optional.empty() : Optional.of(problem);
    }

    /** The coordinators get the callee's sentence, and only the log gets its full cause, which may hold personal data. */
    private @Nullable String storedVeto(CallResult result, Function<String, @Nullable String> headers) {
        String veto = result.veto();
        if (veto == null) {
            return null;
        }
        logVeto(veto);
        return CalleeFailure.parse(headers.apply(CallDecision.HEADER), call)
                .flatMap(CalleeFailure::sentence)
                .orElse(veto);
    }

    private void logVeto(String cause) {
        if (VETO_LINES.tryAcquire()) {
            LOG.info(
                    "A call aborts the transaction of its REST caller, transaction={}, cause={}",
                    context.transaction(),
                    cause);
        }
    }

    /** Lets the decision release the call's branches, which would otherwise keep their locks until they inquire. */
    private void reportUncounted(Function<String, @Nullable String> headers) {
        List<BranchRequest> branches = CallResult.leftBehind(cluster, headers);
        if (!branches.isEmpty()) {
            client.reportUncounted(
                    context.transaction(),
                    new CallReport(context.ticket(), call.value(), participant.value(), branches, null, null));
        }
    }

    private Problem unconfirmed(TicketClient.Reply reply) {
        LOG.warn(
                "The coordinators did not confirm the report of a call, transaction={}, call={}, problem={}",
                context.transaction(),
                call,
                reply);
        return new Problem(
                Problem.GATEWAY_TIMEOUT,
                "outcome-unknown",
                "The call is not confirmed",
                "the call has run, but the coordinators did not confirm that it counts. Abort the transaction");
    }
}
