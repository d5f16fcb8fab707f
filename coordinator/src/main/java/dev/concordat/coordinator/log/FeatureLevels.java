package dev.concordat.coordinator.log;

import static dev.concordat.coordinator.transaction.ClusterNodes.FIRST_LEVEL;

import dev.concordat.coordinator.transaction.Command;

/**
 * The feature levels that this version can read and write. Every addition to entries or snapshots belongs to a level
 * and is written only after the cluster has agreed on that level, so a node never writes data that another member
 * cannot read.
 *
 * <p>Level 1: the base format. Level 2: a branch may be held by one instance. Level 3: transactions have owners and
 * traces, operator actions are entries, the log records unreachable participants, and snapshots contain summaries of
 * finished transactions. Level 4: entries of several nodes may be joined into one. Level 5: instances may poll for
 * their orders and report their databases. Level 6: locks, and the abort reason {@code deadlock}. Level 7 has
 * the same formats, and changes the rules for locks and for the owner of a transaction. Level 8: sagas and documents.
 * Level 9: the turns of a saga, and the rewind of log time. Level 10: tickets and the reported calls of plain REST callers.
 * Level 11: the origin of a transaction, and a limit on the names in summaries.
 * Level 12: a turn of a saga can be cancelled alone; labels, the names of steps, and recent operator actions.
 */
public final class FeatureLevels {

    /**
     * The lowest level at which a node serves requests that write. It reads the data of all lower levels, and below
     * the floor it writes only commands of the first level.
     */
    public static final int FLOOR = 12;

    private static final int NEWEST = 12;

    private FeatureLevels() {}

    /**
     * Returns the highest level of this version, which supports all lower levels too. This is a method so that the
     * compiler does not inline the value into callers.
     */
    public static int supported() {
        return NEWEST;
    }

    /**
     * Returns the level from which this version writes the command. Below the floor, a cluster can still change its
     * members, raise its level and finish its transactions.
     */
    public static int neededBy(Command command) {
        return switch (command) {
            case Command.AnnounceNode other -> FIRST_LEVEL;
            case Command.ForgetNode other -> FIRST_LEVEL;
            case Command.RaiseLevel other -> FIRST_LEVEL;
            case Command.AdoptPolicy other -> FIRST_LEVEL;
            case Command.AdvanceTime other -> FIRST_LEVEL;
            case Command.AbortIfExpired other -> FIRST_LEVEL;
            case Command.Acknowledge other -> FIRST_LEVEL;
            case Command.ReportHazard other -> FIRST_LEVEL;
            case Command.ReportFailure other -> FIRST_LEVEL;
            // The removal of a member is recorded as such a registration.
            case Command.Register register ->
                register.channel() == null && register.databases().isEmpty() ? FIRST_LEVEL : FLOOR;
            default -> FLOOR;
        };
    }

    /**
     * Checks that this version supports the level.
     *
     * @param description describes the data written at that level, for the error message
     * @throws NewerLevelException if the level is too high
     */
    public static void require(int level, String description) {
        if (level < FIRST_LEVEL) {
            throw new UnreadableLogException(description + " names no feature level");
        }
        if (level > supported()) {
            throw new NewerLevelException(level, description);
        }
    }
}
