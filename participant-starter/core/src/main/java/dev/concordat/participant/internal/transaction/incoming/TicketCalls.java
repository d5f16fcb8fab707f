package dev.concordat.participant.internal.transaction.incoming;

import dev.concordat.participant.internal.coordinator.client.TicketClient;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.internal.TicketContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Admits the calls of plain REST callers, after checking their tickets with the coordinators. Thread-safe. */
public final class TicketCalls {

    private static final Logger LOG = LoggerFactory.getLogger(TicketCalls.class);
    private static final String SETTING = "concordat.propagation.accept-tickets";
    private static final int MAX_CONCURRENT_CHECKS = 16;
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);

    private final ParticipantName participant;
    private final Clusters clusters;
    private final boolean accepted;
    private final WarnOnce logRate = new WarnOnce(Duration.ofMinutes(1));

    /** Limits the load that made-up tickets cause at the coordinators. It is fair, so that they only delay real ones. */
    private final Semaphore checks = new Semaphore(MAX_CONCURRENT_CHECKS, true);

    /** {@code accepted} is whether this service accepts tickets at all. */
    public TicketCalls(ParticipantName participant, Clusters clusters, boolean accepted) {
        this.participant = participant;
        this.clusters = clusters;
        this.accepted = accepted;
    }

    /** Verifies a value of {@link TransactionHeader#NAME} that {@linkplain TicketContext#isIn has a ticket}. Blocks. */
    public TicketCall accept(String value) throws CallRejectedException {
        if (!accepted) {
            throw reject(
                    Problem.FORBIDDEN,
                    "tickets-not-accepted",
                    "Plain REST callers are not accepted",
                    "this service accepts only the transactions of other services; nothing was done. Its owner can"
                            + " allow yours with " + SETTING + "=true");
        }
        TicketContext context = parse(value);
        if (!awaitTurn()) {
            throw new CallRejectedException(Problem.notAccepting("too many contexts are waiting to be checked"));
        }
        try {
            return check(context);
        } finally {
            checks.release();
        }
    }

    private static TicketContext parse(String value) throws CallRejectedException {
        try {
            return TicketContext.parse(value);
        } catch (IllegalArgumentException e) {
            throw new CallRejectedException(Problem.malformedContext(e));
        }
    }

    private boolean awaitTurn() {
        try {
            return checks.tryAcquire(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private TicketCall check(TicketContext context) throws CallRejectedException {
        OwningCluster cluster = clusters.resolve(context.cluster());
        if (cluster == null) {
            throw reject(
                    Problem.CONFLICT,
                    Problem.UNKNOWN_CLUSTER,
                    "Unknown cluster",
                    "the context is from the cluster '" + context.cluster() + "', which this service does not use;"
                            + " nothing was done. Begin the transaction at one of the service's coordinators");
        }
        TicketClient client = new TicketClient(clusters.get(cluster).client().transport());
        TicketClient.Reply reply = client.check(context);
        if (reply instanceof TicketClient.Reply.Valid valid) {
            return new TicketCall(context, valid.view(), participant, cluster, client);
        }
        throw new CallRejectedException(
                Problem.relayed(reply).or(() -> invalid(reply)).orElseGet(() -> unchecked(reply)));
    }

    private static Optional<Problem> invalid(TicketClient.Reply reply) {
        return reply instanceof TicketClient.Reply.Rejected rejected
                        && (rejected.slug().equals("invalid-ticket")
                                || rejected.slug().equals(Problem.FUTURE_ID))
                ? Optional.of(new Problem(
                        Problem.FORBIDDEN,
                        "invalid-ticket",
                        "The context is not valid",
                        "no active transaction has this context at the service's coordinators; nothing was done."
                                + " Begin a transaction there, and copy the context from the response unchanged"))
                : Optional.empty();
    }

    /** Only the log has the cause, because it names the coordinators to a client that may have no valid ticket. */
    private Problem unchecked(TicketClient.Reply reply) {
        if (logRate.tryAcquire()) {
            LOG.warn("Could not check the ticket of a call, so the call was rejected, problem={}", reply);
        }
        return Problem.notAccepting("the service could not check the context with its coordinators, and has logged why."
                + " You can repeat the call");
    }

    private static CallRejectedException reject(int status, String slug, String title, String detail) {
        return new CallRejectedException(new Problem(status, slug, title, detail));
    }
}
