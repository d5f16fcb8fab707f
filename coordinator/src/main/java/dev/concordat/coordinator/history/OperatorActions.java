package dev.concordat.coordinator.history;

import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.Effect.OperatorActed;
import dev.concordat.coordinator.transaction.TransactionEvent;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs operator actions from a transaction's timeline and branches, for a node that missed them. The result
 * equals the effects that were emitted at the time. Pure.
 */
final class OperatorActions {

    private OperatorActions() {}

    static List<OperatorActed> of(Decided transaction) {
        return transaction.timeline().events().stream()
                .map(event -> of(transaction, event))
                .filter(Objects::nonNull)
                .toList();
    }

    private static @Nullable OperatorActed of(Decided transaction, TransactionEvent event) {
        return switch (event.kind()) {
            case RETRY_REQUESTED -> new OperatorActed(event.at(), new Command.Retry(transaction.id(), event.detail()));
            case BRANCH_RESOLVED -> resolved(transaction, event);
            case BEGUN,
                    BRANCH_ENLISTED,
                    BRANCH_VOTED,
                    CALL_REPORTED,
                    TURN_CANCELLED,
                    SUSPENDED,
                    RESUMED,
                    COMMIT_DECIDED,
                    ABORT_DECIDED,
                    BRANCH_ACKNOWLEDGED,
                    BRANCH_HAZARD,
                    COMPLETED -> null;
        };
    }

    /** Returns the resolution of the branch whose id begins the event's detail. */
    private static @Nullable OperatorActed resolved(Decided transaction, TransactionEvent event) {
        for (Branch branch : transaction.branches().all()) {
            if (branch.resolution() != null && ("" + event.detail()).startsWith(branch.id() + " ")) {
                return new OperatorActed(
                        event.at(), new Command.Resolve(transaction.id(), branch.id(), branch.resolution()));
            }
        }
        return null;
    }
}
