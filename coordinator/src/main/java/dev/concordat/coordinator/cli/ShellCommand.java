package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.judgement.Verdict;

/** Something that an operator can have done. */
interface ShellCommand {

    /** Does it, prints what came of it, and tells how bad that is. */
    Verdict run(Session session);
}
