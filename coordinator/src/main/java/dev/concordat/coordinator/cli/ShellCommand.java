package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.ClientFailure;

/** A command that operators can run. */
interface ShellCommand {

    /** Runs the command, prints its result, and returns the verdict. */
    Verdict run(Session session);

    /** Runs the command for several clusters. A command that changes something works on one only. */
    default Verdict run(Sessions sessions) {
        throw new ClientFailure(
                "This command works on one cluster, and --coordinator names "
                        + String.join(" and ", sessions.byCluster().keySet()),
                "Name the nodes of one; show prints the cluster of a transaction");
    }
}
