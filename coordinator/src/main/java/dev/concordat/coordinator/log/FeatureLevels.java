package dev.concordat.coordinator.log;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.internal.Origin;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
 */
public final class FeatureLevels {

    /** The level required to write the caller's name and operator actions. */
    public static final int OWNERS = 3;
    /** The level required to write the trace of a decision. */
    public static final int TRACES = 3;
    /** The level required to write an entry that contains other entries. */
    public static final int JOINT_ENTRIES = 4;
    /** The level required to write operations on locks, and the abort of a deadlock's victim. */
    public static final int LOCKS = 6;
    /** The level required to write sagas and their steps. */
    public static final int SAGAS = 8;
    /** The level required to suspend and resume sagas. */
    public static final int TURNS = 9;

    /** The level required to write tickets, reported calls and their count. */
    public static final int TICKETS = 10;
    /** The level from which every leader collects the branches that commits have omitted. */
    public static final int UNLISTED_BRANCHES = 10;

    /** The level required to write where a transaction began. */
    public static final int ORIGINS = 11;

    /** The level from which every node relays heartbeats to the leader. */
    public static final int HEARTBEATS = 11;

    private static final int FIRST = 1;
    private static final int HELD_BRANCHES = 2;
    private static final int REACHABILITY = 3;
    private static final int POLLING = 5;
    private static final int DOCUMENTS = 8;
    private static final int REWIND = 9;
    private static final int NEWEST = 11;

    private FeatureLevels() {}

    /**
     * Returns the highest level of this version, which supports all lower levels too. This is a method so that the
     * compiler does not inline the value into callers.
     */
    public static int supported() {
        return NEWEST;
    }

    /** Returns the level required to write these branches. */
    public static int neededBy(List<BranchSpec> branches) {
        int level = FIRST;
        for (BranchSpec branch : branches) {
            if (branch.step()) {
                return SAGAS;
            }
            level = branch.instance() == null ? level : HELD_BRANCHES;
        }
        return level;
    }

    private static int max(int... levels) {
        int highest = FIRST;
        for (int level : levels) {
            highest = Math.max(highest, level);
        }
        return highest;
    }

    private static int neededBy(@Nullable TraceParent trace) {
        return trace == null ? FIRST : TRACES;
    }

    private static int neededBy(@Nullable Origin origin) {
        return origin == null ? FIRST : ORIGINS;
    }

    private static int neededBy(@Nullable String name) {
        return name == null ? FIRST : OWNERS;
    }

    /** Returns the level required to write this command. */
    public static int neededBy(Command command) {
        return switch (command) {
            case Command.Enlist enlist -> Math.max(neededBy(List.of(enlist.branch())), neededBy(enlist.owner()));
            case Command.DecideCommit decide ->
                max(
                        neededBy(decide.origin()),
                        decide.calls() == null ? FIRST : TICKETS,
                        neededBy(decide.branches()),
                        neededBy(decide.owner()),
                        neededBy(decide.operator()),
                        neededBy(decide.trace()));
            case Command.DecideAbort decide ->
                max(
                        neededBy(decide.origin()),
                        decide.reason() == AbortReason.DEADLOCK ? LOCKS : FIRST,
                        neededBy(decide.branches()),
                        neededBy(decide.owner()),
                        neededBy(decide.operator()),
                        neededBy(decide.trace()));
            case Command.Begin begin ->
                max(
                        neededBy(begin.origin()),
                        begin.ticketHash() == null ? FIRST : TICKETS,
                        begin.saga() ? SAGAS : FIRST,
                        neededBy(begin.owner()));
            case Command.ReportCall report -> TICKETS;
            case Command.Suspend suspend -> TURNS;
            case Command.Resume resume -> TURNS;
            case Command.Retry retry -> neededBy(retry.operator());
            case Command.RecordAction record -> OWNERS;
            case Command.AbortIfExpired other -> FIRST;
            case Command.InquireExpired inquiry -> neededBy(inquiry.origin());
            case Command.Acknowledge other -> FIRST;
            case Command.ReportHazard other -> FIRST;
            case Command.ReportFailure other -> FIRST;
            case Command.Resolve other -> FIRST;
            case Command.ReportReach reach -> REACHABILITY;
            case Command.Register register ->
                register.channel() == null && register.databases().isEmpty() ? FIRST : POLLING;
            case Command.Deregister other -> FIRST;
            case Command.AdoptPolicy other -> FIRST;
            case Command.AnnounceNode other -> FIRST;
            case Command.ForgetNode other -> FIRST;
            case Command.RaiseLevel other -> FIRST;
            case Command.Locking locking ->
                locking.operation() instanceof LockOperation.AcquireForTransaction acquire
                        ? max(LOCKS, neededBy(acquire.begin().origin()))
                        : LOCKS;
            case Command.WriteDocument write -> DOCUMENTS;
            case Command.RewindTime rewind -> REWIND;
            case Command.AdvanceTime other -> FIRST;
        };
    }

    /**
     * Checks that this version supports the level.
     *
     * @param description describes the data written at that level, for the error message
     * @throws NewerLevelException if the level is too high
     */
    public static void require(int level, String description) {
        if (level < 1) {
            throw new UnreadableLogException(description + " names no feature level");
        }
        if (level > supported()) {
            throw new NewerLevelException(level, description);
        }
    }
}
