package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.rest.ServedResponse;
import dev.concordat.coordinator.transaction.Status;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.ProblemType;
import dev.concordat.protocol.TransactionId;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the views of each transaction across all readers and nodes. A read that begins after another has ended shows
 * no earlier state, and never the other decision (S14).
 */
final class ViewTracker {

    /** The phases in the order in which a transaction passes them; it may skip some. */
    enum Phase {
        UNKNOWN,
        ACTIVE,
        DECIDED,
        ENDED,
        FORGOTTEN
    }

    /** The state that one reader saw. */
    record ObservedView(Phase phase, @Nullable Decision decision) {
        private static final ObservedView NOTHING = new ObservedView(Phase.UNKNOWN, null);
    }

    private final Map<TransactionId, ObservedView> latest = new TreeMap<>();

    /** Starts a read, and returns the oldest state that it may see. */
    ObservedView begun(TransactionId id) {
        return latest.getOrDefault(id, ObservedView.NOTHING);
    }

    /** Records that a client received the decision, which every later read must show. */
    void recordOutcome(TransactionId id, Decision decision) {
        raise(id, new ObservedView(Phase.DECIDED, decision));
    }

    /**
     * Checks a completed read.
     *
     * @param oldest the oldest state that it may show
     * @param decision the decision now in the log
     * @param isKnown whether the log still knows the transaction
     * @return the reason why the view is wrong; null if it is correct
     */
    @Nullable
    String ended(
            TransactionId id,
            ObservedView oldest,
            ServedResponse response,
            @Nullable Decision decision,
            boolean isKnown) {
        ObservedView observedView = seen(response, oldest);
        if (observedView == null) {
            return null;
        }
        if (observedView.phase().compareTo(oldest.phase()) < 0) {
            return observedView + " in a view, after " + oldest;
        }
        if (observedView.decision() != null && (observedView.decision() != decision || differs(observedView, oldest))) {
            return observedView + " in a view, after " + oldest + ", and decided is " + decision;
        }
        if (observedView.phase() == Phase.FORGOTTEN && isKnown) {
            return "forgotten in a view, and still known";
        }
        raise(id, observedView);
        return null;
    }

    private static boolean differs(ObservedView observedView, ObservedView oldest) {
        return oldest.decision() != null && oldest.decision() != observedView.decision();
    }

    private void raise(TransactionId id, ObservedView observedView) {
        latest.merge(id, observedView, (before, now) -> now.phase().compareTo(before.phase()) > 0 ? now : before);
    }

    private static @Nullable ObservedView seen(ServedResponse response, ObservedView oldest) {
        if (!response.phase().isEmpty()) {
            return switch (Status.fromWire(response.phase())) {
                case ACTIVE -> new ObservedView(Phase.ACTIVE, null);
                case COMMITTING -> new ObservedView(Phase.DECIDED, Decision.COMMIT);
                case COMMITTED -> new ObservedView(Phase.ENDED, Decision.COMMIT);
                case ABORTING -> new ObservedView(Phase.DECIDED, Decision.ABORT);
                case ABORTED -> new ObservedView(Phase.ENDED, Decision.ABORT);
            };
        }
        return switch (ProblemType.slugOf(response.type())) {
            case "transaction-unknown" -> ObservedView.NOTHING;
            // A transaction that was never decided is reported as forgotten by its age, according to one node's clock.
            case "outcome-forgotten" -> oldest.decision() == null ? null : new ObservedView(Phase.FORGOTTEN, null);
            default -> null;
        };
    }
}
