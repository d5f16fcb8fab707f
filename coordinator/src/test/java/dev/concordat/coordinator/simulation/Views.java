package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.rest.ServedAnswer;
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
final class Views {

    /** The phases in the order in which a transaction passes them; it may skip some. */
    enum Phase {
        UNKNOWN,
        ACTIVE,
        DECIDED,
        ENDED,
        FORGOTTEN
    }

    /** The state that one reader saw. */
    record Seen(Phase phase, @Nullable Decision decision) {
        private static final Seen NOTHING = new Seen(Phase.UNKNOWN, null);
    }

    private final Map<TransactionId, Seen> latest = new TreeMap<>();

    /** Starts a read, and returns the oldest state that it may see. */
    Seen begun(TransactionId id) {
        return latest.getOrDefault(id, Seen.NOTHING);
    }

    /** Records that a client received the decision, which every later read must show. */
    void told(TransactionId id, Decision decision) {
        raise(id, new Seen(Phase.DECIDED, decision));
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
    String ended(TransactionId id, Seen oldest, ServedAnswer answer, @Nullable Decision decision, boolean isKnown) {
        Seen seen = seen(answer, oldest);
        if (seen == null) {
            return null;
        }
        if (seen.phase().compareTo(oldest.phase()) < 0) {
            return seen + " in a view, after " + oldest;
        }
        if (seen.decision() != null && (seen.decision() != decision || differs(seen, oldest))) {
            return seen + " in a view, after " + oldest + ", and decided is " + decision;
        }
        if (seen.phase() == Phase.FORGOTTEN && isKnown) {
            return "forgotten in a view, and still known";
        }
        raise(id, seen);
        return null;
    }

    private static boolean differs(Seen seen, Seen oldest) {
        return oldest.decision() != null && oldest.decision() != seen.decision();
    }

    private void raise(TransactionId id, Seen seen) {
        latest.merge(id, seen, (before, now) -> now.phase().compareTo(before.phase()) > 0 ? now : before);
    }

    private static @Nullable Seen seen(ServedAnswer answer, Seen oldest) {
        if (!answer.phase().isEmpty()) {
            return switch (Status.fromWire(answer.phase())) {
                case ACTIVE -> new Seen(Phase.ACTIVE, null);
                case COMMITTING -> new Seen(Phase.DECIDED, Decision.COMMIT);
                case COMMITTED -> new Seen(Phase.ENDED, Decision.COMMIT);
                case ABORTING -> new Seen(Phase.DECIDED, Decision.ABORT);
                case ABORTED -> new Seen(Phase.ENDED, Decision.ABORT);
            };
        }
        return switch (ProblemType.slugOf(answer.type())) {
            case "transaction-unknown" -> Seen.NOTHING;
            // A transaction that was never decided is reported as forgotten by its age, according to one node's clock.
            case "outcome-forgotten" -> oldest.decision() == null ? null : new Seen(Phase.FORGOTTEN, null);
            default -> null;
        };
    }
}
