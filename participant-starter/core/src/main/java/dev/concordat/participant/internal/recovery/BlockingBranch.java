package dev.concordat.participant.internal.recovery;

import dev.concordat.participant.branch.BranchKey;
import java.time.Instant;
import java.util.List;

/**
 * A prepared branch and the tables that it locks.
 *
 * @param branch the branch's key
 * @param since when it was prepared, by the database's clock
 * @param tables the tables that it has locked in any mode; a schema change of such a table waits for the branch
 */
public record BlockingBranch(BranchKey branch, Instant since, List<String> tables) {}
