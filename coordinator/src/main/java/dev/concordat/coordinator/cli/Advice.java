package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.judgement.Finding.Words;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TransactionView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Explains what a transaction is waiting for, and suggests the operator's next steps. */
final class Advice {

    /** A grace period, because the log enforces a deadline shortly after it has passed. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    /** A placeholder that the user must replace in a copied command; it is rejected if unchanged. */
    static final String REASON = Words.REASON;

    private Advice() {}

    /** Describes the transaction's state in one sentence. */
    static String meaning(TransactionView view) {
        long open = view.branches().stream().filter(Waiting::isOpen).count();
        String rest = open == 1 ? "1 branch has" : open + " branches have";
        return switch (view.status()) {
            case "active" -> "Nothing is decided yet.";
            case "committing" -> "The decision is to commit, which cannot be undone; " + rest + " not acknowledged it.";
            case "aborting" -> "The decision is to abort, which cannot be undone; " + rest + " not acknowledged it.";
            case "committed", "aborted" ->
                view.branches().stream().anyMatch(branch -> branch.state().equals("resolved-by-operator"))
                        ? "The decision is to " + view.decision()
                                + ", and the transaction has completed; an operator resolved a branch."
                        : "It is " + view.status() + " everywhere.";
            default -> "";
        };
    }

    static List<Next> of(TransactionView view, Instant now) {
        if (view.status().equals("active")) {
            return List.of(ofActive(view, now));
        }
        List<Next> steps = new ArrayList<>();
        view.branches().stream()
                .filter(Waiting::isHazard)
                .forEach(branch -> steps.addAll(ofHazard(view.transaction(), branch)));
        view.branches().stream()
                .filter(branch -> Waiting.isOpen(branch) && !Waiting.isHazard(branch))
                .forEach(branch -> steps.addAll(ofUndelivered(view.transaction(), branch)));
        return steps.isEmpty() ? List.of(Next.of("Nothing: it has ended.")) : steps;
    }

    private static Next ofActive(TransactionView view, Instant now) {
        Instant deadline = view.deadline();
        if (deadline != null && deadline.plus(GRACE).isBefore(now)) {
            return Next.of(
                    "Its deadline has passed, but it was not aborted because the cluster has no leader. Find"
                            + " out why:",
                    "doctor");
        }
        return Next.of("Nothing: its initiator decides"
                + (deadline == null ? "." : ", or it is aborted in " + Ages.since(now, deadline) + "."));
    }

    private static List<Next> ofHazard(String transaction, BranchView branch) {
        String participant = branch.participant();
        String name = branch.branch();
        return List.of(
                Next.of("Branch " + name + ": " + participant
                        + " finds neither the prepared work nor a proof of its commit. It was committed or rolled"
                        + " back manually, or its database was restored. Check the data there."),
                Next.of(
                        "If the proof is available again (a restore finished, or the wrong database was"
                                + " configured), retry, which is always safe:",
                        "retry",
                        transaction),
                Next.of(
                        "If the work is in the data, record that:",
                        "resolve",
                        transaction,
                        name,
                        "--outcome=committed",
                        "--reason=" + REASON),
                Next.of(
                        "If it is not, and you have repaired the data or accept the loss:",
                        "resolve",
                        transaction,
                        name,
                        "--outcome=aborted",
                        "--reason=" + REASON));
    }

    private static List<Next> ofUndelivered(String transaction, BranchView branch) {
        String participant = branch.participant();
        String error = branch.lastError();
        String what;
        if (error == null) {
            what = "Nothing yet: the decision is being delivered to " + participant + ".";
        } else if (error.startsWith("retry")) {
            what = participant + " is running but cannot execute the decision: fix the cause of its error.";
        } else if (error.contains("Foreign cluster")) {
            what = participant + " belongs to another cluster: set concordat.cluster-id to the same in coordinators and"
                    + " services.";
        } else {
            what = "Start " + participant + " if it is down, and fix the cause of the error.";
        }
        Next retry = Next.of(
                "Branch " + branch.branch() + ": " + what
                        + " Delivery is then retried automatically; to retry now, which is always safe:",
                "retry",
                transaction);
        return error == null
                ? List.of(retry)
                : List.of(
                        retry,
                        Next.of(
                                "Only if " + participant
                                        + " will never come back, because its data is permanently lost, resolve the branch manually:",
                                "resolve",
                                transaction,
                                branch.branch(),
                                "--outcome=aborted",
                                "--reason=" + REASON));
    }
}
