package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.coordinator.cli.audit.rules.Finding.Description;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks one transaction's rows in all databases against the coordinators' status and against each other. A tombstone
 * next to a work row is no contradiction if the commit decision omits its branch, because the initiator left it out. So
 * if the decision is unavailable, a half-committed transaction is a warning and not a violation.
 */
final class TransactionRules {

    private static final String INVESTIGATE_ADVICE =
            "Do not commit or roll back anything manually. Compare the rows of this transaction in"
                    + " all databases with the data, and keep the coordinators' logs: this must never happen.";

    private final TransactionFacts facts;
    private final Evidence evidence;
    private final List<Finding> findings = new ArrayList<>();

    private TransactionRules(TransactionFacts facts, Evidence evidence) {
        this.facts = facts;
        this.evidence = evidence;
    }

    /** Returns the findings of one transaction, not sorted by severity. */
    static List<Finding> evaluate(TransactionFacts facts, Evidence evidence) {
        TransactionRules rules = new TransactionRules(facts, evidence);
        facts.fence().forEach(rules::checkRow);
        rules.checkAtomicity();
        facts.prepared().forEach(rules::checkPrepared);
        if (facts.status() instanceof ReportedStatus.Known known) {
            known.view().branches().forEach(branch -> rules.checkBranch(known.view(), branch));
        }
        return rules.findings;
    }

    private void checkRow(FenceRow row) {
        switch (facts.status()) {
            case ReportedStatus.Known known -> checkRow(row, known.view());
            case ReportedStatus.Unknown unknown -> {
                if (row.isWork()) {
                    addViolation(
                            Rule.COMMITTED_UNKNOWN,
                            row,
                            "The branch is committed, and no coordinator knows the transaction: its decision is lost, or"
                                    + " these are not its coordinators.");
                }
            }
            case ReportedStatus.Forgotten forgotten -> {}
            case ReportedStatus.Lost lost -> {}
        }
    }

    private void checkRow(FenceRow row, TransactionView view) {
        BranchView branchView = row.name().findIn(view).orElse(null);
        String decision = view.decision();
        if (row.isWork()) {
            if (decision == null) {
                addViolation(
                        Rule.COMMITTED_UNDECIDED,
                        row,
                        "The branch is committed, and the transaction is " + view.status() + ".");
            } else if (decision.equals("abort")) {
                addContradiction(
                        Rule.COMMITTED_AGAINST_ABORT,
                        row,
                        branchView,
                        "The branch is committed, and the decision is to abort.");
            } else if (branchView == null) {
                addViolation(
                        Rule.COMMITTED_OUTSIDE_DECISION,
                        row,
                        "The branch is committed, and the decision to commit does not name it.");
            }
        } else if ("commit".equals(decision) && isDecidedToCommit(branchView)) {
            addContradiction(
                    Rule.ABORTED_AGAINST_COMMIT,
                    row,
                    branchView,
                    "The branch is aborted, and the decision is to commit it.");
        }
    }

    private static boolean isDecidedToCommit(@Nullable BranchView branch) {
        return branch != null && "prepared".equals(branch.vote());
    }

    private static boolean isResolved(@Nullable BranchView branch) {
        return branch != null && branch.state().equals("resolved-by-operator");
    }

    private void addContradiction(Rule rule, FenceRow row, @Nullable BranchView branchView, String text) {
        if (isResolved(branchView)) {
            findings.add(Finding.of(
                    Severity.NOTE,
                    Rule.RESOLVED_CONTRADICTION,
                    row.name(),
                    row.database(),
                    new Description(text + " An operator has resolved it.", "")));
        } else {
            addViolation(rule, row, text);
        }
    }

    private void addViolation(Rule rule, FenceRow row, String text) {
        findings.add(Finding.of(
                Severity.VIOLATION, rule, row.name(), row.database(), new Description(text, INVESTIGATE_ADVICE)));
    }

    private void checkAtomicity() {
        FenceRow work =
                facts.fence().stream().filter(FenceRow::isWork).findFirst().orElse(null);
        FenceRow tombstone = facts.fence().stream()
                .filter(row -> !row.isWork() && !mayBeAbortedAlone(row))
                .findFirst()
                .orElse(null);
        if (work == null || tombstone == null) {
            return;
        }
        boolean decided = facts.status() instanceof ReportedStatus.Known known
                && known.view().decision() != null;
        String text = "Half of it took effect: branch " + work.name().branch() + " of "
                + work.name().participant() + " is committed in " + work.database() + ", and branch "
                + tombstone.name().branch() + " of " + tombstone.name().participant() + " is aborted in "
                + tombstone.database() + ".";
        String caveat = " No coordinator has the decision any longer: if the initiator left the aborted branch"
                + " out of the commit on purpose, this is correct.";
        findings.add(new Finding(
                decided ? Severity.VIOLATION : Severity.WARNING,
                new Finding.Subject(Rule.HALF_COMMITTED, null, facts.transaction(), null, null),
                null,
                new Description(
                        decided ? text : text + caveat,
                        decided ? INVESTIGATE_ADVICE : "Check the initiator's log and the data of both branches.")));
    }

    private boolean mayBeAbortedAlone(FenceRow row) {
        if (!(facts.status() instanceof ReportedStatus.Known known)) {
            return false;
        }
        BranchView branchView = row.name().findIn(known.view()).orElse(null);
        return "commit".equals(known.view().decision()) && (!isDecidedToCommit(branchView) || isResolved(branchView));
    }

    private void checkPrepared(PreparedBranch branch) {
        // A starter without TCC support leaves a tombstone on an abort; the record is cancelled after the next inquiry.
        FenceRow ended = facts.fence().stream()
                .filter(row -> row.isWork() || !branch.isRecord())
                .filter(row ->
                        row.name().equals(branch.name()) && row.database().equals(branch.database()))
                .findFirst()
                .orElse(null);
        if (ended != null) {
            addViolation(
                    Rule.PREPARED_AND_ENDED,
                    ended,
                    "The branch is prepared, and its fence row says that it has ended.");
        } else {
            Finding finding = InDoubtClassifier.classify(branch, facts.status());
            findings.add(
                    isStepOfRunningSaga(branch)
                            ? new Finding(Severity.IN_DOUBT, finding.subject(), finding.age(), finding.description())
                            : finding);
        }
    }

    /** Such a step is expected to stay open until the saga's deadline, so its age is no cause for a warning. */
    private boolean isStepOfRunningSaga(PreparedBranch branch) {
        return facts.status() instanceof ReportedStatus.Known known
                && known.view().decision() == null
                && known.view().deadline() != null
                && evidence.at().isBefore(known.view().deadline())
                && branch.name().findIn(known.view()).filter(Steps::isStep).isPresent();
    }

    private void checkBranch(TransactionView view, BranchView branch) {
        BranchName name = BranchName.of(view.transaction(), branch.branch(), branch.participant());
        if (branch.state().equals("hazard") && Steps.isToBeCancelled(view, branch)) {
            findings.add(Finding.of(
                    Severity.WARNING,
                    Rule.HAZARD,
                    name,
                    null,
                    DeliveryText.describe(
                            "The step cannot be cancelled" + DeliveryText.progress(branch) + ", so earlier steps wait.",
                            view,
                            branch)));
            return;
        }
        switch (branch.state()) {
            case "hazard" ->
                findings.add(Finding.of(
                        Severity.VIOLATION,
                        Rule.HAZARD,
                        name,
                        null,
                        new Description(
                                        "The participant cannot prove the outcome of the branch"
                                                + (branch.lastError() == null ? "" : " (" + branch.lastError() + ")")
                                                + ": it was committed or rolled back manually, or the database was restored"
                                                + " or failed over to an asynchronous replica."
                                                + purgeNote(),
                                        "Check the data. To record what you found:")
                                .withCommand("show", view.transaction())
                                .withCause(branch.lastError())));
            case "prepared", "enlisted" -> checkUndelivered(view, branch, name);
            case "committed" -> checkAcknowledged(view, branch, name);
            default -> {}
        }
    }

    /** Checks an undelivered decision. A branch that is seen as prepared already has a finding. */
    private void checkUndelivered(TransactionView view, BranchView branch, BranchName name) {
        Instant decidedAt = view.decidedAt();
        if (decidedAt == null || facts.isPrepared(name)) {
            return;
        }
        if (isLost(view, branch, name)) {
            findings.add(lost(view, branch, name));
            return;
        }
        Duration age = Duration.between(decidedAt, evidence.at());
        findings.add(Finding.waiting(
                Rule.IN_DOUBT_UNDELIVERED,
                name,
                null,
                age.isNegative() ? Duration.ZERO : age,
                DeliveryText.describe(
                        "It is decided to " + view.decision() + "; the decision waits for the participant "
                                + branch.participant() + DeliveryText.progress(branch)
                                + (hasRow(name)
                                        ? ", which has ended the branch and not acknowledged it."
                                        : isEvidenceComplete() && name.isInDatabase()
                                                ? ". In no given database is the branch prepared."
                                                : ".")
                                + purgeNote(),
                        view,
                        branch)));
    }

    /**
     * Whether the participant can only report a hazard once it receives the commit. It may be down and never report it.
     */
    private boolean isLost(TransactionView view, BranchView branch, BranchName name) {
        List<DatabaseReading> databases = databasesOf(branch);
        return "commit".equals(view.decision())
                && isDecidedToCommit(branch)
                && name.isInDatabase()
                && !hasRow(name)
                && !mayBePurged()
                && !databases.isEmpty()
                && databases.stream().allMatch(DatabaseReading::isComplete)
                && !(name.holdsMessages()
                        && databases.stream()
                                .anyMatch(reading -> reading.outboxTable() == DatabaseReading.TableAccess.UNREADABLE));
    }

    private Finding lost(TransactionView view, BranchView branch, BranchName name) {
        return Finding.of(
                Severity.VIOLATION,
                Rule.PREPARED_BRANCH_LOST,
                name,
                null,
                new Description(
                                "The branch voted to be prepared, and the decision is to commit it. In "
                                        + String.join(
                                                ", ",
                                                evidence.participantDatabases().of(branch.participant()))
                                        + " it is neither prepared nor committed: its work is lost there, while the other branches"
                                        + " commit. It was rolled back manually, or the database was restored or lost acknowledged"
                                        + " writes, as in a failover to an asynchronous replica.",
                                "Check the data of this branch and repair what is missing; then record the outcome:")
                        .withCommand(
                                "resolve",
                                view.transaction(),
                                branch.branch(),
                                "--outcome=committed",
                                "--reason=" + Description.REASON_PLACEHOLDER));
    }

    /**
     * Checks that an acknowledged commit has its fence row. It reports nothing if that cannot be known: the
     * participant's database was not given or not read completely, or its fence begins after the transaction, so that
     * the row may have been purged.
     */
    private void checkAcknowledged(TransactionView view, BranchView branch, BranchName name) {
        if (!name.isInDatabase()
                || hasRow(name)
                || facts.isPrepared(name)
                || mayBePurged()
                || !isRowExpected(view, branch)) {
            return;
        }
        findings.add(Finding.of(
                Severity.VIOLATION,
                Rule.ACKNOWLEDGED_WITHOUT_ROW,
                name,
                null,
                new Description(
                        "The branch acknowledged" + DeliveryText.acknowledgedAt(branch)
                                + " that it is committed, and no fence row proves it in "
                                + String.join(
                                        ", ", evidence.participantDatabases().of(branch.participant())) + ".",
                        "Was the database restored to an earlier time, did it fail over to an asynchronous replica, or were rows"
                                + " deleted? Check the data of"
                                + " this branch: its work may be lost.")));
    }

    private boolean mayBePurged() {
        return evidence.purge().mayHaveRemoved(facts.transaction(), facts.status());
    }

    private String purgeNote() {
        return mayBePurged()
                ? " The transaction comes from a backup and is older than the fence retention: it may have completed,"
                        + " and its rows may have been purged."
                : "";
    }

    private boolean isEvidenceComplete() {
        return evidence.databases().stream().allMatch(DatabaseReading::isComplete);
    }

    private boolean hasRow(BranchName name) {
        return facts.fence().stream().anyMatch(row -> row.name().equals(name));
    }

    private List<DatabaseReading> databasesOf(BranchView branch) {
        return evidence.databases().stream()
                .filter(reading ->
                        evidence.participantDatabases().of(branch.participant()).contains(reading.database()))
                .toList();
    }

    private boolean isRowExpected(TransactionView view, BranchView branch) {
        TransactionId transaction = new TransactionId(view.transaction());
        List<DatabaseReading> databases = databasesOf(branch);
        return !databases.isEmpty()
                && databases.stream()
                        .allMatch(reading -> reading.isComplete()
                                && reading.oldestRow() != null
                                && reading.oldestRow().isBefore(transaction.createdAt()));
    }
}
