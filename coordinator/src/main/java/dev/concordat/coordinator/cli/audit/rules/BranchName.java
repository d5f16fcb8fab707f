package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.util.Optional;

/** Identifies a branch in the databases. It is also the key of the fence table. */
public record BranchName(TransactionId transaction, BranchId branch, ParticipantName participant) {

    /**
     * Parses the three parts.
     *
     * @throws IllegalArgumentException if one of them is malformed
     */
    public static BranchName of(String transaction, String branch, String participant) {
        return new BranchName(new TransactionId(transaction), new BranchId(branch), new ParticipantName(participant));
    }

    /**
     * Returns the coordinator's view of this branch; empty if the transaction has no such branch of this participant.
     */
    Optional<BranchView> findIn(TransactionView view) {
        return view.branches().stream()
                .filter(other -> other.branch().equals(branch.value())
                        && other.participant().equals(participant.value()))
                .findFirst();
    }

    /**
     * Whether the branch leaves its evidence in a database. The id of a branch of another kind of resource ends with {@code .0} and
     * that resource's name; of those, only TCC branches and held messages use the fence. Older starters' resource
     * {@code outbox} does not.
     */
    boolean isInDatabase() {
        return holdsMessages() || !branch.value().matches(".*\\.0(?!tcc)[a-z][a-z0-9]{2,7}");
    }

    boolean holdsMessages() {
        return branch.value().endsWith(".0outbox2");
    }
}
