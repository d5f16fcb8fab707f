package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.coordinator.request.RequestResult;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.ListenerReport;
import dev.concordat.protocol.internal.ListenerReport.ListeningCall;
import dev.concordat.protocol.internal.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Reports that the after-commit listeners of calls have run, and lets an initiator wait for that. Thread-safe. */
public final class ListenerClient {

    private static final int OK = 200;
    private static final Duration FIRST_PAUSE = Duration.ofMillis(2);
    private static final Duration MAX_PAUSE = Duration.ofMillis(50);

    private final CoordinatorTransport transport;

    ListenerClient(CoordinatorTransport transport) {
        this.transport = transport;
    }

    /** Reports calls whose listeners have run. A failure only prolongs the initiator's wait. */
    public void reportFinished(List<ListeningCall> calls) {
        for (int start = 0; start < calls.size(); start += ListenerReport.MAX_CALLS) {
            List<ListeningCall> part = calls.subList(start, Math.min(calls.size(), start + ListenerReport.MAX_CALLS));
            transport.send(
                    "POST",
                    ListenerReport.PATH,
                    Json.wire().write(new ListenerReport(part, List.of())),
                    ListenerReport.LONGEST_WAIT);
        }
    }

    /**
     * Waits for the listeners that the branch list of a committed transaction announces, for at most {@code limit} and {@link
     * ListenerReport#LONGEST_WAIT}. Sends nothing if there are none, and stops if the coordinators do not know.
     */
    public void await(TransactionId transaction, List<BranchRequest> branches, Duration limit) {
        List<ListeningCall> awaited = ListenerReport.announcedBy(transaction, branches);
        if (awaited.isEmpty()) {
            return;
        }
        String query = Json.wire().write(new ListenerReport(List.of(), awaited));
        long remaining = Math.min(limit.toNanos(), ListenerReport.LONGEST_WAIT.toNanos());
        long deadline = System.nanoTime() + remaining;
        try {
            for (long pause = FIRST_PAUSE.toNanos();
                    TimeUnit.NANOSECONDS.toMillis(remaining) > 0 && isPending(query, Duration.ofNanos(remaining));
                    pause = Math.min(2 * pause, MAX_PAUSE.toNanos())) {
                TimeUnit.NANOSECONDS.sleep(Math.min(pause, deadline - System.nanoTime()));
                remaining = deadline - System.nanoTime();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Queries only the preferred node, because a timeout this short is no reason to prefer another one. */
    private boolean isPending(String query, Duration timeout) throws InterruptedException {
        RequestResult result = transport.sendAndWait(0, "POST", ListenerReport.PATH, Map.of(), query, timeout);
        return result instanceof RequestResult.Responded response
                && response.status() == OK
                && !ResponseBodies.tree(response.body()).path("complete").asBoolean(true);
    }
}
