package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import java.time.Duration;

/**
 * What is known about a branch before its first statement.
 *
 * @param session the metadata of the branch's connection
 * @param lockTimeout maximum lock wait, unless the session sets its own; zero means no limit
 * @param timeLeft time until the deadline
 * @param readOnly whether the application has declared the local transaction read-only
 */
public record BranchStart(
        Gid.Owner owner,
        BranchKey key,
        DriverView driver,
        ConnectionMetadata session,
        Duration lockTimeout,
        Duration timeLeft,
        boolean readOnly,
        WaitReporter waits) {}
