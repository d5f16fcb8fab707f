package dev.concordat.coordinator.cli.audit.judgement;

import dev.concordat.protocol.TransactionId;
import java.util.List;

/**
 * A transaction with prepared branches whose decision was lost in a restore, with the databases' evidence of its
 * outcome. A work row in the fence exists only if a prepared branch was committed, and a tombstone only if a branch
 * received an abort.
 *
 * @param evidence the transaction's rows in all databases
 * @param prepared the branches that must be completed manually
 * @param mayBePurged whether rows of the transaction may have been purged
 */
public record Loss(
        TransactionId transaction, List<FenceRow> evidence, List<PreparedBranch> prepared, boolean mayBePurged) {

    /** The outcome that the evidence shows. */
    public enum Outcome {
        /** A branch is committed. */
        COMMITTED,
        /** No branch is committed, and one received an abort. */
        ABORTED,
        /** No decision has taken effect anywhere. */
        OPEN,
        /** No committed branch is visible, but its row may have been purged. */
        UNKNOWN
    }

    public Loss {
        evidence = List.copyOf(evidence);
        prepared = List.copyOf(prepared);
    }

    /**
     * Returns the losses, oldest first. The caller must consider that a database that was not given, or not read
     * completely, proves nothing.
     */
    public static List<Loss> of(Evidence evidence) {
        return TransactionFacts.of(evidence).stream()
                .filter(facts ->
                        facts.word() instanceof Word.Lost && !facts.prepared().isEmpty())
                .map(facts -> new Loss(
                        facts.transaction(),
                        facts.fence(),
                        facts.prepared(),
                        evidence.purge().mayHaveRemoved(facts.transaction(), facts.word())))
                .toList();
    }

    public Outcome outcome() {
        if (evidence.stream().anyMatch(FenceRow::isWork)) {
            return Outcome.COMMITTED;
        }
        if (mayBePurged) {
            return Outcome.UNKNOWN;
        }
        return evidence.isEmpty() ? Outcome.OPEN : Outcome.ABORTED;
    }

    /** Returns the SQL that commits or rolls back a branch in its database. */
    public static String statement(PreparedBranch branch, boolean commit) {
        if (branch.tcc() != null) {
            // Only the participant can run the handler, which it does at its next scan.
            return "UPDATE concordat_tcc SET resolution = '" + (commit ? "confirm" : "cancel")
                    + "' WHERE transaction_id = '" + branch.name().transaction() + "' AND branch = '"
                    + branch.name().branch() + "' AND participant = '"
                    + branch.name().participant() + "';";
        }
        String verb = commit ? "COMMIT" : "ROLLBACK";
        return branch.xid() != null
                ? "XA " + verb + " " + branch.xid() + ";"
                : verb + " PREPARED '" + branch.gid() + "';";
    }
}
