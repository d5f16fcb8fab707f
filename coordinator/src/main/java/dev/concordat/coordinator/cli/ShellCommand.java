package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.judgement.Verdict;

/** A command that operators can run. */
interface ShellCommand {

    /** Runs the command, prints its result, and returns the verdict. */
    Verdict run(Session session);
}
