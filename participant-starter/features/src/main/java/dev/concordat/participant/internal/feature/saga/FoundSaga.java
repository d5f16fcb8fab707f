package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.SagaNotSuspendedException;
import dev.concordat.participant.SagaNotSuspendedException.State;
import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.internal.coordinator.cluster.Cluster;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.transaction.context.CancelReasons;
import dev.concordat.protocol.CancelCause;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.json.JsonValue;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A saga's view, and the cluster that has returned it. */
record FoundSaga(Cluster cluster, JsonValue view) {

    static final String NOT_FOUND =
            "the coordinators have no saga with this id. It may have finished and been forgotten";

    /**
     * Queries each cluster for the saga.
     *
     * @param failed begins the message if a cluster that may have the saga does not return it
     */
    static Optional<FoundSaga> search(Clusters clusters, TransactionId id, String failed) {
        String failure = null;
        for (Cluster cluster : searchOrder(clusters, id)) {
            SagaClient.Reply reply = new SagaClient(cluster).find(id);
            if (reply.isOk() && reply.body().path("saga").asBoolean(false)) {
                return Optional.of(new FoundSaga(cluster, reply.body()));
            }
            failure = reply.isOk() || reply.isNotFound() ? failure : reply.detail();
        }
        if (failure != null) {
            throw new SagaNotSuspendedException(id, State.UNAVAILABLE, failed + failure);
        }
        return Optional.empty();
    }

    /** Begins with the likely owner, because each unreachable cluster delays the search. */
    private static List<Cluster> searchOrder(Clusters clusters, TransactionId id) {
        Cluster likely = clusters.get(clusters.choose(id));
        return clusters.all().stream()
                .sorted(Comparator.comparing(cluster -> !cluster.equals(likely)))
                .toList();
    }

    boolean isDecided() {
        return view.hasNonNull("decision");
    }

    /** Returns empty unless the saga has aborted. */
    Optional<CancelReason> cancelReason() {
        if (!view.hasNonNull("reason")) {
            return Optional.empty();
        }
        String detail = view.path("timeline")
                .valueStream()
                .filter(event -> event.path("event").asString("").equals("abort-decided"))
                .map(event -> event.path("detail").asString(""))
                .findFirst()
                .orElse(view.path("reason").asString(""));
        return Optional.of(CancelReasons.of(CancelCause.ofAbort(detail, view.hasNonNull("abortedBy"))));
    }
}
