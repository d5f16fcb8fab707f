package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.lostupdate.TransactionTrace;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.protocol.BranchId;
import java.sql.Connection;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The database transaction of a branch, with its name and its slot. Used by one thread at a time: the one that works in
 * the transaction.
 */
public final class BranchTransaction {

    private static final Logger LOG = LoggerFactory.getLogger(BranchTransaction.class);

    private final BranchStart start;
    private final Location location;
    private final @Nullable BranchKey callerKey;
    private final SlotAllocator.Slot slot;
    private final OpenBranch openBranch;
    private final BranchRegistry registry;
    private final BranchSnapshot snapshot = new BranchSnapshot();
    private final TransactionTrace trace = new TransactionTrace();
    private @Nullable OnePhaseCommitter onePhase;
    private Runnable beforePrepare = () -> {};

    /**
     * The database in which a branch runs.
     *
     * @param tag suffix of the database's branch ids; null if there is no other database
     * @param replica whether the connection reached a standby, where phase two could not finish the branch
     */
    public record Location(
            PreparedBranches branches, @Nullable String tag, boolean replica) {}

    /** The key of {@code start} has the id that {@link #assignId} assigned in {@code registry}. */
    public BranchTransaction(BranchRegistry registry, BranchStart start, Location location, SlotAllocator.Slot slot) {
        this.registry = registry;
        this.start = start;
        this.location = location;
        this.callerKey = location.tag() == null
                ? null
                : registry.local()
                        .callerAssignedId(start.key().branch(), location.tag())
                        .map(start.key()::withBranch)
                        .orElse(null);
        this.openBranch = location.branches().store().open(start);
        this.slot = slot;
        slot.markAssigned();
    }

    /** Assigns a branch id to the local transaction that begins in this scope. */
    public static BranchId assignId(BranchRegistry registry, @Nullable String tag) {
        return tag == null ? registry.local().open() : registry.local().openIn(tag);
    }

    public BranchKey key() {
        return start.key();
    }

    public DriverView driver() {
        return start.driver();
    }

    /** Whether the transaction ran on a primary that this one has replaced. */
    public boolean isLostTo(DatabaseIdentity primary) {
        return !start.session().standby() && start.session().database().isReplacedBy(primary);
    }

    /** Limits the wait for a rollback on the transaction's connection, until the result is closed. */
    public NetworkTimeouts.Limit limitRollback(Connection connection) {
        return branches().watch().limit(Wait.ROLLBACK, connection, start.session(), start.driver());
    }

    public BranchSnapshot snapshot() {
        return snapshot;
    }

    public TransactionTrace trace() {
        return trace;
    }

    PreparedBranches branches() {
        return location.branches();
    }

    /** Returns the dialect's side of the transaction, which observes its statements. */
    public OpenBranch openBranch() {
        return openBranch;
    }

    /** Stops monitoring the transaction and releases its slot, as no more work follows. */
    public void onEnd() {
        stopMonitoring();
        slot.onEnd();
    }

    private void stopMonitoring() {
        trace.onEnd();
        openBranch.onEnd();
        if (openBranch.hasReportedWait()) {
            registry.requireTwoPhaseCommit();
        }
    }

    /** Makes {@link #vote} notify the scope's features before it prepares. */
    void notifyBeforePrepare(BranchScope scope) {
        beforePrepare = () -> scope.extensions().forEach(extension -> extension.beforePrepare(key().branch()));
    }

    /** Lets {@link #vote} commit in one phase if this is the only branch. No work may follow in the global transaction. */
    public void allowOnePhase(OnePhaseCommit state) {
        onePhase = new OnePhaseCommitter(state, registry, key(), openBranch, branches());
    }

    /**
     * Describes a conflict with rows of another branch of the same global transaction, if any. Call it just before the
     * rollback, while the locks can still be inspected.
     */
    public Optional<String> describeSelfConflict() {
        try {
            return branches().describeSelfConflict(key(), start.session().backend());
        } catch (RuntimeException e) {
            // The check only improves an error message.
            LOG.debug(
                    "Could not determine whether a branch conflicted with"
                            + " another branch's rows, transaction={}, branch={}",
                    key().transaction(),
                    key().branch(),
                    e);
            return Optional.empty();
        }
    }

    /**
     * Commits the transaction if it wrote nothing, and otherwise prepares it. On any failure it is rolled back and
     * refused.
     *
     * @param timeLeft time until the deadline, never negative
     */
    public BranchPreparer.Result vote(Connection connection, Duration timeLeft) {
        stopMonitoring();
        try {
            VoteWaits waits = new VoteWaits(start, branches().watch(), connection, timeLeft);
            return new BranchPreparer(
                            start, openBranch, branches(), slot, callerKey, location.replica(), beforePrepare, waits)
                    .vote(connection, timeLeft, onePhase);
        } finally {
            slot.onEnd();
        }
    }
}
