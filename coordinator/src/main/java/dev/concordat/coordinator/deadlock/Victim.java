package dev.concordat.coordinator.deadlock;

import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.GlobalTransaction;
import dev.concordat.protocol.TransactionId;
import org.jspecify.annotations.Nullable;

/**
 * The transaction that gives way in a cycle.
 *
 * @param edge its wait
 * @param cancellingParticipant the participant that alone learns of the choice, and cancels its own statement so that the initiator
 *     aborts; null if the coordinator may abort the transaction
 */
record Victim(Cycle cycle, WaitEdge edge, @Nullable String cancellingParticipant) {

    /** The creation time and 20 random bits, which are enough to find a transaction in logs. */
    private static final int SHOWN_CHARACTERS = 14;

    /** Chooses the youngest transaction, in a cluster where any caller may abort any transaction. */
    static Victim youngest(Cycle cycle) {
        return new Victim(cycle, cycle.victim(), null);
    }

    /**
     * Chooses the youngest transaction if the log shows that every reporter participates in it. Otherwise a report may be
     * invented, so it can cost only a statement of its own reporter (S25).
     */
    static Victim verified(Cycle cycle, CoordinatorState state) {
        GlobalTransaction youngest = state.table().find(cycle.victim().waiter());
        return cycle.youngest(edge -> edge.reporter() != null && !participates(edge.reporter(), youngest))
                .map(edge -> new Victim(cycle, edge, edge.reporter()))
                .orElseGet(() -> youngest(cycle));
    }

    private static boolean participates(String reporter, @Nullable GlobalTransaction transaction) {
        return transaction != null
                && (reporter.equals(transaction.header().owner())
                        || transaction.branches().all().stream()
                                .anyMatch(branch -> branch.participant().value().equals(reporter)));
    }

    TransactionId id() {
        return edge.waiter();
    }

    String describe() {
        return cycle.describe(edge, TransactionId::value);
    }

    /** Describes the cycle with the other ids shortened, because an id is enough to decide a transaction without an owner. */
    String describeWithoutOtherIds() {
        return cycle.describe(
                edge, id -> id.equals(id()) ? id.value() : id.value().substring(0, SHOWN_CHARACTERS) + "...");
    }
}
