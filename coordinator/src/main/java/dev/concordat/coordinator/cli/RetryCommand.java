package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.judgement.Verdict;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.time.Duration;
import java.util.HashMap;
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

    private static final int LOOKS = 20;
    private static final Duration BETWEEN = Duration.ofMillis(250);

    @Parameters(paramLabel = "ID", description = "the transaction id")
    private String id = "";

    @Override
    public Verdict run(Session session) {
        TransactionId transaction = Transactions.id(id);
        TransactionView before = Transactions.find(session, transaction);
        TransactionView asked = Transactions.known(
                session,
                transaction,
                session.coordinators().post("v1/transactions/" + transaction + "/retry", "transaction", "{}"));
        TransactionView after = settled(session, before, asked);
        session.print(
                after, () -> outcome(after) + "\n\n" + TransactionText.of(after, session.now(), session.invocation()));
        return Transactions.verdict(after);
    }

    private static TransactionView settled(Session session, TransactionView before, TransactionView asked) {
        TransactionView view = asked;
        for (int look = 0; look < LOOKS && isUnderWay(before, view); look++) {
            Pause.of(BETWEEN);
            view = Transactions.find(session, new TransactionId(view.transaction()));
        }
        return view;
    }

    /** Whether a branch's redelivery is still in flight. */
    static boolean isUnderWay(TransactionView before, TransactionView now) {
        Map<String, Integer> attempts = new HashMap<>();
        before.branches().forEach(branch -> attempts.put(branch.branch(), branch.attempts()));
        return now.decision() != null
                && now.branches().stream()
                        .filter(branch -> Waiting.isOpen(branch) && !Waiting.isHazard(branch))
                        .anyMatch(branch -> branch.attempts() <= attempts.getOrDefault(branch.branch(), 0));
    }

    private static String outcome(TransactionView view) {
        if (view.decision() == null) {
            return "There was nothing to deliver: nothing is decided yet.";
        }
        long open = view.branches().stream().filter(Waiting::isOpen).count();
        if (open == 0) {
            return "Done: every branch has acknowledged.";
        }
        return "Retried, and " + Checkup.count((int) open, "branch") + " did not do it: "
                + String.join(
                        ", ",
                        view.branches().stream()
                                .filter(Waiting::isOpen)
                                .map(BranchView::participant)
                                .distinct()
                                .toList())
                + ".";
    }
}
