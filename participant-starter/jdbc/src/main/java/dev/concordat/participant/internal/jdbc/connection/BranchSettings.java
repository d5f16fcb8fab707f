package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import java.time.Duration;

/**
 * Settings that control how local transactions become branches.
 *
 * @param owner cluster and participant
 * @param lockTimeout maximum lock wait inside a branch, unless the session sets its own; zero means no limit
 * @param waits receives the lock waits of branches, for deadlock detection
 */
public record BranchSettings(Gid.Owner owner, Duration lockTimeout, WaitReporter waits) {}
