package dev.concordat.coordinator.cli.audit.judgement;

import dev.concordat.protocol.TransactionId;
import java.util.List;

/**
 * A transaction with prepared branches whose decision was lost in a restore, and what the databases prove of it: a fence row
 * of work stands only where a prepared branch was committed, a tombstone where one was told to abort.
 *
 * @param evidence rows of the transaction, in all databases
 * @param prepared branches that nobody but a person ends
 * @param mayBePurged whether rows of the transaction may have been purged
 */
public record Loss(
        TransactionId transaction, List<FenceRow> evidence, List<PreparedBranch> prepared, boolean mayBePurged) {

    /** How it was decided. */
    public enum Outcome {
        /** A branch is committed. */
        COMMITTED,
        /** None is, and one was told to abort. */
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

    /** The oldest first. What was not given or not read to the end proves nothing, and is the reader's to know. */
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

    /** What ends a branch in its database, if it is to end so. */
    public static String statement(PreparedBranch branch, boolean commit) {
        return (commit ? "COMMIT" : "ROLLBACK") + " PREPARED '" + branch.gid() + "';";
    }
}
