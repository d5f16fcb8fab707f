package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Finding.Description;
import dev.concordat.coordinator.cli.audit.rules.Steps;
import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Printable;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.ResolveRequest;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.io.Console;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.json.JsonMapper;

/** Resolves a branch manually, with the outcome that the operator found. */
@Command(
        name = "resolve",
        description = {
            "resolve a branch whose participant can never acknowledge, by recording the outcome that" + " you found",
            "A last resort: nothing is sent to the participant, and it cannot be undone. Run show ID" + " first."
        })
final class ResolveCommand implements ShellCommand {

    private static final String COMMITTED = "committed";
    private static final String ABORTED = "aborted";

    @Parameters(index = "0", paramLabel = "ID", description = "the transaction id")
    private String id = "";

    @Parameters(index = "1", paramLabel = "BRANCH", description = "the branch id, as printed by show")
    private String branch = "";

    @Option(
            names = "--outcome",
            required = true,
            paramLabel = "committed|aborted",
            description = "whether the work of the branch is in the participant's data")
    private String outcome = "";

    @Option(names = "--reason", required = true, paramLabel = "TEXT", description = "what you found; kept permanently")
    private String reason = "";

    @Option(names = "--yes", description = "do not prompt for confirmation")
    private boolean assumeYes;

    @Override
    public Verdict run(Session session) {
        outcome = outcome.toLowerCase(Locale.ROOT);
        if (!outcome.equals(COMMITTED) && !outcome.equals(ABORTED)) {
            throw new ClientFailure(
                    "--outcome must be the outcome that you found in the participant's data",
                    "Write committed or aborted");
        }
        if (reason.isBlank() || reason.equals(Description.REASON_PLACEHOLDER)) {
            throw new ClientFailure("--reason is blank", "Describe what you found: it is kept for later reference");
        }
        TransactionId transaction = TransactionLookup.parseId(id);
        TransactionView view = TransactionLookup.find(session, transaction);
        BranchView target = view.branches().stream()
                .filter(candidate -> candidate.branch().equals(branch))
                .findFirst()
                .orElseThrow(() -> new ClientFailure(
                        "The transaction has no branch " + branch,
                        "It has "
                                + view.branches().stream()
                                        .map(BranchView::branch)
                                        .collect(Collectors.joining(", "))));
        if (view.decision() == null && !Steps.isBeingUndone(view, target)) {
            throw new ClientFailure(
                    "Nothing is decided yet, so there is nothing to resolve",
                    "Run show " + transaction + " for its state");
        }
        if (target.state().equals(COMMITTED) || target.state().equals(ABORTED)) {
            throw new ClientFailure(
                    "Branch " + branch + " does not need to be resolved: it is " + target.state(), "Nothing was done");
        }
        if (ParticipantBacklog.isOpen(target)) {
            session.err().println(Printable.of(describeConsequences(view, target, outcome)));
            confirm(session);
        }
        String body = new JsonMapper().writeValueAsString(new ResolveRequest(outcome, reason));
        TransactionView after =
                TransactionLookup.post(session, transaction, "branches/" + target.branch() + "/resolve", body);
        session.print(
                after,
                () -> "Done: branch " + target.branch() + " counts as " + outcome + ".\n\n"
                        + TransactionText.of(after, session.now(), session.invocation()));
        return TransactionLookup.verdict(after);
    }

    /** Describes the consequences of resolving the branch with this outcome. */
    static String describeConsequences(TransactionView view, BranchView branch, String outcome) {
        String decision = view.decision() == null || Steps.isToBeCancelled(view, branch)
                ? "abort"
                : String.valueOf(view.decision());
        boolean contradicts = !outcome.startsWith(decision);
        return "The decision is to " + decision + ". You state that branch " + branch.branch() + " of "
                + branch.participant() + " is " + outcome + " there. " + branch.participant()
                + " is not notified, its data is not changed, and this cannot be undone."
                + (contradicts
                        ? " This contradicts the decision: the transaction has then taken effect in part, and you"
                                + " must repair the data."
                        : "");
    }

    private void confirm(Session session) {
        session.err().flush();
        if (!assumeYes && !promptForConfirmation(System.console())) {
            throw new ClientFailure("Nothing was done", "Check it again with the show command");
        }
    }

    /** Prompts for confirmation, except in a script, which has no terminal. */
    private static boolean promptForConfirmation(@Nullable Console console) {
        return console == null || !console.isTerminal() || "yes".equals(console.readLine("Type yes to go on: "));
    }
}
