package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A transaction with prepared branches whose decision was lost in a restore, with the databases' evidence of its
 * outcome. A work row in the fence exists only if the transaction was committed. A tombstone proves less: a failed
 * call leaves one, and its transaction may still commit.
 *
 * @param evidence the transaction's rows in all databases
 * @param prepared the branches that must be completed manually
 * @param mayBePurged whether rows of the transaction may have been purged
 * @param listed the ids of the only branches that a commit includes, if the initiator has logged them
 */
public record LostDecision(
        TransactionId transaction,
        List<FenceRow> evidence,
        List<PreparedBranch> prepared,
        boolean mayBePurged,
        @Nullable Set<String> listed) {

    /** The outcome that the evidence shows. */
    public enum Outcome {
        /** A branch is committed. */
        COMMITTED,
        /** No branch is committed, and one that the commit would include is aborted. */
        ABORTED,
        /** No branch is committed, and nothing proves an abort. */
        OPEN,
        /** No committed branch is visible, but its row may have been purged. */
        UNKNOWN
    }

    public LostDecision {
        evidence = List.copyOf(evidence);
        prepared = List.copyOf(prepared);
    }

    /**
     * Returns the losses, oldest first. The caller must consider that a database that was not given, or not read
     * completely, proves nothing.
     */
    public static List<LostDecision> of(Evidence evidence) {
        return TransactionFacts.of(evidence).stream()
                .filter(facts -> facts.status() instanceof ReportedStatus.Lost
                        && !facts.prepared().isEmpty())
                .map(facts -> new LostDecision(
                        facts.transaction(),
                        facts.fence(),
                        facts.prepared(),
                        evidence.purge().mayHaveRemoved(facts.transaction(), facts.status()),
                        null))
                .toList();
    }

    /** Returns this loss with the branch ids from its initiator's log; null if the log has none. */
    public LostDecision withListed(@Nullable Set<String> branches) {
        return new LostDecision(transaction, evidence, prepared, mayBePurged, branches);
    }

    /** Whether the branch is known to be no part of a commit, so that it is rolled back whatever the outcome. */
    public boolean isLeftOut(PreparedBranch branch) {
        return (listed != null && !isListed(branch.name()))
                || (branch.tcc() != null && !branch.tcc().voted())
                || evidence.contains(new FenceRow(branch.database(), branch.name(), false));
    }

    /** Whether the transaction is a saga with an open step. */
    public boolean hasSteps() {
        return prepared.stream().anyMatch(StepOrder::isStep);
    }

    /** Whether the evidence permits rolling the branch back. */
    public boolean mayRollBack(PreparedBranch branch) {
        return isLeftOut(branch) || outcome() != Outcome.COMMITTED;
    }

    /** Returns the branch that must end before this step is cancelled: any that is not a step, or else the last step (R15). */
    public Optional<PreparedBranch> blockerOf(PreparedBranch branch) {
        if (!StepOrder.isStep(branch) || !mayRollBack(branch)) {
            return Optional.empty();
        }
        return prepared.stream()
                .filter(other -> !StepOrder.isStep(other))
                .findFirst()
                .or(() -> StepOrder.last(
                        prepared.stream().filter(this::mayRollBack).toList()))
                .filter(other -> !other.equals(branch));
    }

    private boolean isListed(BranchName name) {
        return listed != null && listed.contains(name.branch().value());
    }

    public Outcome outcome() {
        if (evidence.stream().anyMatch(FenceRow::isWork)) {
            return Outcome.COMMITTED;
        }
        if (mayBePurged) {
            return Outcome.UNKNOWN;
        }
        return evidence.stream().map(FenceRow::name).anyMatch(this::isListed) ? Outcome.ABORTED : Outcome.OPEN;
    }

    /** Returns the SQL that commits or rolls back a branch in its database. */
    public static String statement(PreparedBranch branch, boolean commit) {
        if (branch.messages() != null) {
            return commit ? branch.messages().commit() : branch.messages().rollback();
        }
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
