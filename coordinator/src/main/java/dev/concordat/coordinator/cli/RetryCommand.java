package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Steps;
import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.Pause;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Redelivers the decision to all open branches, and waits for the results. */
@Command(
        name = "retry",
        description = {
            "deliver the decision of a transaction now, without waiting for the next attempt",
            "Always safe: it changes no decision, and may be repeated. Hazards are checked again too."
        })
final class RetryCommand implements ShellCommand {

    private static final int MAX_POLLS = 20;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    @Parameters(paramLabel = "ID", description = "the transaction id")
    private String id = "";

    @Override
    public Verdict run(Session session) {
        TransactionId transaction = TransactionLookup.parseId(id);
        TransactionView before = TransactionLookup.find(session, transaction);
        TransactionView retried = TransactionLookup.post(session, transaction, "retry", "{}");
        TransactionView after = awaitDelivery(session, before, retried);
        session.print(
                after,
                () -> outcome(before, after) + "\n\n" + TransactionText.of(after, session.now(), session.invocation()));
        return TransactionLookup.verdict(after);
    }

    private static TransactionView awaitDelivery(Session session, TransactionView before, TransactionView retried) {
        TransactionView view = retried;
        for (int poll = 0; poll < MAX_POLLS && isInFlight(before, view); poll++) {
            Pause.sleep(POLL_INTERVAL);
            view = TransactionLookup.find(session, new TransactionId(view.transaction()));
        }
        return view;
    }

    /** Whether a branch's redelivery is still in flight. */
    static boolean isInFlight(TransactionView before, TransactionView current) {
        Map<String, Integer> attempts = new HashMap<>();
        before.branches().forEach(branch -> attempts.put(branch.branch(), branch.attempts()));
        return current.decision() != null
                && current.branches().stream()
                        .filter(branch -> ParticipantBacklog.isAwaited(branch) && !ParticipantBacklog.isHazard(branch))
                        .anyMatch(branch -> branch.attempts() <= attempts.getOrDefault(branch.branch(), 0));
    }

    private static String outcome(TransactionView before, TransactionView view) {
        if (view.decision() == null) {
            return before.branches().stream().anyMatch(branch -> Steps.isBeingUndone(before, branch))
                    ? "The cancels of its failed turn are sent again."
                    : "There was nothing to deliver: nothing is decided yet.";
        }
        List<String> awaited = view.branches().stream()
                .filter(ParticipantBacklog::isAwaited)
                .map(BranchView::participant)
                .toList();
        if (awaited.isEmpty()) {
            return "Done: every branch has acknowledged.";
        }
        return "Retried, and " + ClusterChecks.pluralize(awaited.size(), "branch") + " did not do it: "
                + String.join(", ", new LinkedHashSet<>(awaited)) + ".";
    }
}
