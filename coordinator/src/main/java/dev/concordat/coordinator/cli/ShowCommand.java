package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.judgement.Verdict;
import dev.concordat.protocol.TransactionView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows one transaction and the suggested next steps. */
@Command(name = "show", description = "show one transaction: its branches, what it waits for, and what to do next")
final class ShowCommand implements ShellCommand {

    @Parameters(paramLabel = "ID", description = "the transaction id, 26 letters and digits")
    private String id = "";

    @Override
    public Verdict run(Session session) {
        TransactionView view = Transactions.find(session, Transactions.id(id));
        session.print(view, () -> TransactionText.of(view, session.now(), session.invocation()));
        return Verdict.CLEAN;
    }
}
