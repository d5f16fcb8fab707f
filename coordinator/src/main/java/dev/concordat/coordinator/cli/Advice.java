package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Finding.Description;
import dev.concordat.coordinator.cli.audit.rules.Steps;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.internal.CallCount;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Explains what a transaction is waiting for, and suggests the operator's next steps. */
final class Advice {

    /** A grace period, because the log enforces a deadline shortly after it has passed. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private Advice() {}

    /** Describes the transaction's state in one sentence. */
    static String describeState(TransactionView view) {
        long open = view.branches().stream().filter(ParticipantBacklog::isOpen).count();
        String openBranches = open == 1 ? "1 branch has" : open + " branches have";
        return switch (view.status()) {
            case "active" ->
                view.suspendedAt() == null
                        ? "Nothing is decided yet."
                        : "No request is running in it, and the work of its steps is in effect.";
            case "committing" ->
                "The decision is to commit, which cannot be undone; " + openBranches + " not acknowledged it.";
            case "aborting" ->
                "The decision is to abort, which cannot be undone; " + openBranches + " not acknowledged it.";
            case "committed", "aborted" ->
                view.branches().stream().anyMatch(branch -> branch.state().equals("resolved-by-operator"))
                        ? "The decision is to " + view.decision()
                                + ", and the transaction has completed; an operator resolved a branch."
                        : describeCompleted(view);
            default -> "";
        };
    }

    private static String describeCompleted(TransactionView view) {
        if (view.status().equals("aborted")) {
            // An abort need not list every branch, and any instance of a participant may acknowledge it.
            return view.saga() != null
                    ? "It is aborted, and its steps are cancelled."
                    : "It is aborted, so none of its branches takes effect. Writes outside them remain.\n"
                            + "An instance that is frozen or unreachable may still hold its locks.";
        }
        return view.branches().stream().anyMatch(branch -> Steps.isToBeCancelled(view, branch))
                ? "It is committed. Its steps without a vote are cancelled."
                : view.branches().isEmpty()
                        ? "It is committed, and its commit listed no branch."
                        : "It is committed, with every branch that its commit listed.";
    }

    /** Returns the next steps. {@code hasUnlisted} means that the commit is known to have omitted a branch. */
    static List<NextStep> of(TransactionView view, boolean hasUnlisted, Instant now) {
        if (view.status().equals("active")) {
            List<NextStep> ofFailedTurn = view.branches().stream()
                    .filter(branch -> Steps.isBeingUndone(view, branch) && ParticipantBacklog.isAwaited(branch))
                    .flatMap(branch -> (ParticipantBacklog.isHazard(branch) || isRejected(branch)
                                    ? ofFailedCancel(view.transaction(), branch)
                                    : ofUndelivered(view.transaction(), branch))
                            .stream())
                    .toList();
            return ofFailedTurn.isEmpty() ? List.of(ofActive(view, now)) : ofFailedTurn;
        }
        List<NextStep> steps = new ArrayList<>();
        view.branches().stream()
                .filter(ParticipantBacklog::isHazard)
                .forEach(branch -> steps.addAll(
                        Steps.isToBeCancelled(view, branch)
                                ? ofFailedCancel(view.transaction(), branch)
                                : ofHazard(view.transaction(), branch)));
        view.branches().stream()
                .filter(branch -> ParticipantBacklog.isAwaited(branch) && !ParticipantBacklog.isHazard(branch))
                .forEach(branch -> steps.addAll(
                        Steps.isToBeCancelled(view, branch) && isRejected(branch)
                                ? ofFailedCancel(view.transaction(), branch)
                                : ofUndelivered(view.transaction(), branch)));
        if (hasUnlisted) {
            steps.add(NextStep.of("Nothing about a rolled back branch whose call failed or was retried. Otherwise its"
                    + " write is lost: repair the data, and make the initiator list every branch of each"
                    + " Concordat-Branches header."));
        }
        if (view.timeline().stream()
                .anyMatch(event -> event.detail() != null && event.detail().endsWith(CallCount.WRITES_REMAIN))) {
            steps.add(
                    NextStep.of("Check the data of the services that its caller called. A call that did not participate"
                            + " keeps its writes, so a second attempt could write twice."));
        }
        if (steps.isEmpty()
                && view.status().equals("aborted")
                && view.branches().stream().anyMatch(branch -> branch.instance() != null)) {
            return List.of(
                    NextStep.of("Nothing, unless its rows are still locked. To find a frozen instance:", "doctor"));
        }
        return steps.isEmpty() ? List.of(NextStep.of("Nothing: it has ended.")) : steps;
    }

    private static NextStep ofActive(TransactionView view, Instant now) {
        Instant deadline = view.deadline();
        if (deadline != null && deadline.plus(GRACE).isBefore(now)) {
            return NextStep.of(
                    "Its deadline has passed, but it was not aborted because the cluster has no leader. Find"
                            + " out why:",
                    "doctor");
        }
        return NextStep.of(
                (view.suspendedAt() == null ? "Nothing: its initiator decides" : "Nothing: the application resumes it")
                        + (deadline == null ? "." : ", or it is aborted in " + Ages.since(now, deadline) + "."));
    }

    /** Whether the participant has received the order and could not execute it. */
    private static boolean isRejected(BranchView branch) {
        return branch.lastError() != null && branch.lastError().startsWith("retry");
    }

    private static List<NextStep> ofFailedCancel(String transaction, BranchView step) {
        return List.of(
                NextStep.of(
                        "Step " + TransactionText.title(step) + ": " + step.participant()
                                + " cannot cancel it, so earlier steps wait. Fix the cause of its error, and retry:",
                        "retry",
                        transaction),
                resolve(
                        "Or undo the step manually and record that, after which the earlier steps are cancelled:",
                        transaction,
                        step.branch(),
                        "aborted"));
    }

    private static List<NextStep> ofHazard(String transaction, BranchView branch) {
        String participant = branch.participant();
        String name = branch.branch();
        return List.of(
                NextStep.of("Branch " + name + ": " + participant
                        + " finds neither the prepared work nor a proof of its commit. It was committed or rolled"
                        + " back manually, or its database was restored or failed over to an asynchronous replica."
                        + " Check the data there."),
                NextStep.of(
                        "If the proof is available again (a restore finished, or the wrong database was"
                                + " configured), retry, which is always safe:",
                        "retry",
                        transaction),
                resolve("If the work is in the data, record that:", transaction, name, "committed"),
                resolve(
                        "If it is not, and you have repaired the data or accept the loss:",
                        transaction,
                        name,
                        "aborted"));
    }

    private static List<NextStep> ofUndelivered(String transaction, BranchView branch) {
        String participant = branch.participant();
        String error = branch.lastError();
        String advice;
        if (error == null) {
            advice = "Nothing yet: the decision is being delivered to " + participant + ".";
        } else if (isRejected(branch)) {
            advice = participant + " is running but cannot execute the decision: fix the cause of its error.";
        } else if (error.contains("Foreign cluster")) {
            advice = participant
                    + " belongs to another cluster: set concordat.cluster-id to the same in coordinators and"
                    + " services.";
        } else {
            advice = "Start " + participant
                    + " if it is down, and fix the cause of the error. The command doctor finds a frozen instance.";
        }
        NextStep retry = NextStep.of(
                "Branch " + TransactionText.title(branch) + ": " + advice
                        + " Delivery is then retried automatically; to retry now, which is always safe:",
                "retry",
                transaction);
        return error == null
                ? List.of(retry)
                : List.of(
                        retry,
                        resolve(
                                "Only if " + participant
                                        + " will never come back, because its data is permanently lost, resolve the branch manually:",
                                transaction,
                                branch.branch(),
                                "aborted"));
    }

    private static NextStep resolve(String text, String transaction, String branch, String outcome) {
        return NextStep.of(
                text,
                "resolve",
                transaction,
                branch,
                "--outcome=" + outcome,
                "--reason=" + Description.REASON_PLACEHOLDER);
    }
}
