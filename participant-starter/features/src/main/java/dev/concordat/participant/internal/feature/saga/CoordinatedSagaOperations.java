package dev.concordat.participant.internal.feature.saga;

import dev.concordat.participant.SagaNotSuspendedException;
import dev.concordat.participant.SagaOperations;
import dev.concordat.participant.SagaStatus;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.SagaView;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.AbortPrefix;
import dev.concordat.protocol.internal.Origin;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Looks up and aborts sagas at the coordinators. Thread-safe. */
public final class CoordinatedSagaOperations implements SagaOperations {

    private static final String NOT_READ = "the saga could not be looked up: ";
    private static final String NOT_ABORTED = "the saga was not aborted: ";

    private final Clusters clusters;
    private final ParticipantName participant;

    public CoordinatedSagaOperations(Clusters clusters, ParticipantName participant) {
        this.participant = participant;
        this.clusters = clusters;
    }

    @Override
    public Optional<SagaStatus> find(TransactionId id) {
        FoundSaga saga = FoundSaga.search(clusters, id, NOT_READ).orElse(null);
        if (saga == null || saga.isDecided()) {
            return Optional.ofNullable(saga).map(decided -> statusOfDecided(id, decided));
        }
        SagaClient.Reply turn = new SagaClient(saga.cluster()).findTurn(id);
        if (turn.isConflict()) {
            // It was decided between the two requests.
            return FoundSaga.search(clusters, id, NOT_READ).map(decided -> statusOfDecided(id, decided));
        }
        if (!turn.isOk()) {
            throw new SagaNotSuspendedException(
                    id, SagaNotSuspendedException.State.UNAVAILABLE, NOT_READ + turn.detail());
        }
        boolean suspended = turn.body().path("state").asString("").equals(SagaView.SUSPENDED);
        return Optional.of(new SagaStatus(
                id,
                suspended ? SagaStatus.State.SUSPENDED : SagaStatus.State.RUNNING,
                false,
                Instant.parse(saga.view().path("deadline").asString("")),
                null));
    }

    /** Searches first, because a cluster would store the abort of any id, also of an unknown one or of another kind of transaction. */
    @Override
    public SagaStatus abort(TransactionId id, String reason) {
        String text = AbortPrefix.REJECTED.format(limited(reason));
        FoundSaga saga = FoundSaga.search(clusters, id, NOT_ABORTED)
                .orElseThrow(() -> notAborted(id, SagaNotSuspendedException.State.NOT_FOUND, FoundSaga.NOT_FOUND));
        SagaClient.Reply reply =
                new SagaClient(saga.cluster()).abort(id, text, Origin.of(participant.value(), "SagaOperations.abort"));
        if (reply.isOk()) {
            return statusOfDecided(id, new FoundSaga(saga.cluster(), reply.body()));
        }
        if (reply.isUncertain()) {
            throw new UnknownOutcomeException(
                    id, "the saga's abort was not confirmed, and can be repeated: " + reply.detail(), null);
        }
        throw reply.isCommitted()
                ? notAborted(id, SagaNotSuspendedException.State.COMMITTED, "it has already committed")
                : notAborted(id, SagaNotSuspendedException.State.UNAVAILABLE, reply.detail());
    }

    /** A reason is a comment on the abort, so it must not make the abort fail. */
    private static @Nullable String limited(String reason) {
        String cut = reason.length() <= MAX_REASON_LENGTH ? reason : reason.substring(0, MAX_REASON_LENGTH - 1) + "…";
        String text = cut.replaceAll("\\p{Cc}+", " ").replaceAll("\\p{Cs}", "?");
        return text.isBlank() ? null : text;
    }

    private static SagaStatus statusOfDecided(TransactionId id, FoundSaga saga) {
        CancelReason reason = saga.cancelReason().orElse(null);
        String status = saga.view().path("status").asString("");
        return new SagaStatus(
                id,
                reason == null ? SagaStatus.State.COMMITTED : SagaStatus.State.ABORTED,
                status.equals("committed") || status.equals("aborted"),
                null,
                reason);
    }

    private static SagaNotSuspendedException notAborted(
            TransactionId id, SagaNotSuspendedException.State state, String cause) {
        return new SagaNotSuspendedException(id, state, NOT_ABORTED + cause);
    }
}
