package dev.concordat.coordinator.lra;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides which callbacks a tree needs, and applies their results. Pure. */
final class CallbackPlan {

    private CallbackPlan() {}

    /**
     * Returns the callbacks that wait for no other, in the order of joining. A compensation waits for those of all
     * participants that joined later and are cancelled together with it.
     */
    static List<LraCallback> pending(LraTree tree) {
        List<LraCallback> callbacks = new ArrayList<>();
        Set<String> compensating = new HashSet<>();
        for (Participant participant : tree.participants().reversed()) {
            Lra lra = tree.lra(participant.lra());
            Relation relation = nextRelation(tree, lra, participant);
            boolean compensates = lra.status().isCancel() && participant.isOutstanding(lra.status());
            if (relation != null && (!compensates || compensating.add(outermostCancelled(tree, lra)))) {
                callbacks.add(new LraCallback(lra, participant, relation));
            }
        }
        return callbacks.reversed();
    }

    private static String outermostCancelled(LraTree tree, Lra lra) {
        return tree.lineage(lra.id()).stream()
                .filter(ancestor -> ancestor.status().isCancel())
                .toList()
                .getLast()
                .id();
    }

    private static @Nullable Relation nextRelation(LraTree tree, Lra lra, Participant participant) {
        Progress progress = participant.progress();
        Links links = participant.links();
        if (participant.isOutstanding(lra.status())) {
            if (progress.state() == Progress.State.CALLED
                    && (links.has(Relation.STATUS) || progress.location() != null)) {
                return Relation.STATUS;
            }
            return lra.status().isClose() ? Relation.COMPLETE : Relation.COMPENSATE;
        }
        boolean isFinal = lra.status().hasEnded() && !tree.isProvisional(lra);
        boolean forget = links.has(Relation.FORGET)
                && !progress.forgotten()
                && (participant.hasFailed() || (isFinal && lra.closedEarly()));
        boolean after = links.has(Relation.AFTER) && !progress.notified() && isFinal;
        // Alternates between the two, so that a link that keeps failing does not block the other.
        if (forget && (!after || progress.attempts() % 2 == 0)) {
            return Relation.FORGET;
        }
        return after ? Relation.AFTER : null;
    }

    /** Records that the callback is about to be sent, so that a new leader queries the status before repeating it. */
    static LraTree markCalled(LraTree tree, LraCallback callback) {
        return current(tree, callback)
                .map(participant ->
                        tree.replace(participant.with(participant.progress().in(Progress.State.CALLED))))
                .orElse(tree);
    }

    /** Applies a result, unless it is obsolete: for example that of a completion whose LRA has since been cancelled. */
    static LraTree record(LraTree tree, LraCallback callback, CallbackResult result, long retryAt) {
        return current(tree, callback)
                .map(participant -> callback.isCompleteOrCompensate()
                        ? withLocation(tree, participant, result.statusUrl())
                        : participant)
                .map(participant ->
                        tree.replace(participant.with(next(participant.progress(), callback, result, retryAt))))
                .orElse(tree);
    }

    private static Optional<Participant> current(LraTree tree, LraCallback callback) {
        LraStatus status = tree.lra(callback.lra().id()).status();
        boolean wasOutstanding =
                callback.participant().isOutstanding(callback.lra().status());
        return tree.participantsOf(callback.lra().id())
                .filter(participant -> participant
                                .id()
                                .equals(callback.participant().id())
                        && participant.links().equals(callback.participant().links())
                        && status.isClose() == callback.lra().status().isClose()
                        && participant.isOutstanding(status) == wasOutstanding)
                .findFirst();
    }

    private static Participant withLocation(LraTree tree, Participant participant, @Nullable String url) {
        boolean usable = url != null
                && !participant.links().has(Relation.STATUS)
                && LraLimit.TEXT.allows(tree.textLength() + url.length());
        return participant.with(participant.progress().withLocation(usable ? url : null));
    }

    private static Progress next(Progress progress, LraCallback callback, CallbackResult result, long retryAt) {
        Progress retrying = progress.retrying(retryAt, result.detail());
        return switch (result.kind()) {
            case DONE -> progress.acknowledged(callback.relation());
            case FAILED -> Progress.INITIAL.in(Progress.State.FAILED);
            case UNFINISHED -> callback.isCompleteOrCompensate() ? retrying.in(Progress.State.CALLED) : retrying;
            case NOT_RECEIVED ->
                (callback.isCompleteOrCompensate() ? retrying : progress.dueNow()).in(Progress.State.PENDING);
        };
    }

    /** Ends the back-off of every participant. */
    static LraTree retryNow(LraTree tree) {
        return tree.withParticipants(tree.participants().stream()
                .map(participant -> participant.with(participant.progress().dueNow())));
    }
}
