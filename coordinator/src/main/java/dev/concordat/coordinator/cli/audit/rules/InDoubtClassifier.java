package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.coordinator.cli.audit.rules.Finding.Description;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TransactionView;
import java.time.Duration;

/** Determines what a prepared branch is waiting for, from the coordinators' status of its transaction. */
final class InDoubtClassifier {

    private static final String NO_ACTION_NEEDED =
            "No manual action: its participant queries the outcome when it runs and can reach a"
                    + " coordinator. Start whichever of them is down.";

    private InDoubtClassifier() {}

    static Finding classify(PreparedBranch branch, ReportedStatus status) {
        return switch (status) {
            case ReportedStatus.Unknown unknown -> unknown(branch);
            case ReportedStatus.Forgotten forgotten ->
                waiting(
                        Rule.IN_DOUBT_FORGOTTEN,
                        branch,
                        state(branch) + ", and the coordinators have forgotten the transaction" + details(branch) + ".",
                        "Its participant aborts it after querying the outcome. Start the participant if it is down.");
            case ReportedStatus.Lost lost ->
                Finding.waiting(
                        Rule.IN_DOUBT_LOST,
                        branch,
                        new Description(
                                        state(branch)
                                                + ", and its decision, if any, is lost: the coordinators have a new or restored"
                                                + " log, and presume no outcome for transactions created up to "
                                                + lost.until() + details(branch) + ".",
                                        "It must be completed manually. List the lost transactions, the evidence and the SQL,"
                                                + " with the same --database:")
                                .withCommand("lost"));
            case ReportedStatus.Known known -> known(branch, known.view());
        };
    }

    private static Finding unknown(PreparedBranch branch) {
        Duration remaining = branch.timeout().minus(branch.age());
        String timing = remaining.isNegative()
                ? "at its next query"
                : "at its query in about " + Math.max(1, remaining.toSeconds()) + " s";
        return waiting(
                Rule.IN_DOUBT_UNKNOWN,
                branch,
                state(branch) + ", and no coordinator knows the transaction: its initiator is still"
                        + " running, or has stopped"
                        + details(branch) + ".",
                "No manual action: its participant has it aborted " + timing
                        + ", if it runs and can reach a coordinator. Start whichever of them is down.");
    }

    private static Finding known(PreparedBranch branch, TransactionView view) {
        if (view.decision() == null) {
            String deadline = view.deadline() == null ? "" : " Its deadline is " + view.deadline() + ".";
            return waiting(
                    Rule.IN_DOUBT_UNDECIDED,
                    branch,
                    state(branch) + ", and its transaction is " + view.status() + ": nothing is decided"
                            + details(branch) + "." + deadline,
                    "It is aborted after its deadline. If it is not, the cluster has no leader: see"
                            + " docs/operating/cluster.md, A coordinator is gone.");
        }
        BranchView branchView = branch.name().findIn(view).orElse(null);
        if (branchView == null) {
            return waiting(
                    Rule.IN_DOUBT_LEFT_OUT,
                    branch,
                    state(branch) + ", and not in the decision to " + view.decision() + ": it will be rolled back"
                            + details(branch) + ".",
                    NO_ACTION_NEEDED);
        }
        if (DeliveryText.isAcknowledged(view, branchView) && branch.isRecord() && "abort".equals(view.decision())) {
            return waiting(
                    Rule.IN_DOUBT_LEFT_OUT,
                    branch,
                    state(branch) + ", and an instance without it has acknowledged the abort: it will be cancelled"
                            + details(branch) + ".",
                    NO_ACTION_NEEDED);
        }
        if (DeliveryText.isAcknowledged(view, branchView)) {
            return Finding.of(
                    Severity.VIOLATION,
                    Rule.PREPARED_AFTER_ACKNOWLEDGEMENT,
                    branch.name(),
                    branch.database(),
                    new Description(
                            state(branch) + ", and acknowledged" + DeliveryText.acknowledgedAt(branchView)
                                    + " that it is " + branchView.state() + details(branch) + ".",
                            "Was the database restored to an earlier time? The decision is " + view.decision()
                                    + ": its participant executes it after its next query."));
        }
        return undelivered(branch, view, branchView);
    }

    private static Finding undelivered(PreparedBranch branch, TransactionView view, BranchView branchView) {
        return Finding.waiting(
                Rule.IN_DOUBT_UNDELIVERED,
                branch,
                DeliveryText.describe(
                        state(branch) + ", and decided to " + view.decision()
                                + "; the decision waits for the participant " + branchView.participant()
                                + DeliveryText.progress(branchView)
                                + details(branch) + ".",
                        view,
                        branchView));
    }

    private static Finding waiting(Rule rule, PreparedBranch branch, String text, String next) {
        return Finding.waiting(rule, branch, new Description(text, next));
    }

    private static String state(PreparedBranch branch) {
        if (branch.messages() != null) {
            return "It holds messages in the outbox (" + branch.messages().count() + ")";
        }
        return branch.tcc() == null
                ? "It is prepared"
                : "It is an open TCC branch of '" + branch.tcc().method() + "'";
    }

    private static String details(PreparedBranch branch) {
        if (branch.tcc() != null && branch.tcc().lastError() != null) {
            return "; after " + branch.tcc().failures() + " attempts, "
                    + branch.tcc().lastError();
        }
        return branch.tables().isEmpty() ? "" : "; it holds locks on " + String.join(", ", branch.tables());
    }
}
