package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.BranchRegistry;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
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
final class BranchTransaction {

    private static final Logger LOG = LoggerFactory.getLogger(BranchTransaction.class);

    private final BranchStart start;
    private final Site site;
    private final @Nullable BranchKey givenOut;
    private final SlotGate.Slot slot;
    private final OpenBranch open;

    /**
     * The database in which a branch runs.
     *
     * @param tag suffix of the database's branch ids; null if there is no other database
     * @param replica whether the connection reached a standby, where phase two could not finish the branch
     */
    record Site(PreparedBranches branches, @Nullable String tag, boolean replica) {}

    /** The key of {@code start} has the id that {@link #open} assigned in {@code book}. */
    BranchTransaction(BranchRegistry registry, BranchStart start, Site site, SlotGate.Slot slot) {
        this.start = start;
        this.site = site;
        this.givenOut = site.tag() == null
                ? null
                : registry.givenOut(start.key().branch(), site.tag())
                        .map(start.key()::withBranch)
                        .orElse(null);
        this.open = site.branches().store().open(start);
        this.slot = slot;
        slot.isTaken();
    }

    /** Assigns a branch id to the local transaction that begins in this scope. */
    static BranchId open(BranchRegistry registry, @Nullable String tag) {
        return tag == null ? registry.openLocal() : registry.openLocalIn(tag);
    }

    BranchKey key() {
        return start.key();
    }

    DriverView driver() {
        return start.driver();
    }

    PreparedBranches branches() {
        return site.branches();
    }

    /** Returns the dialect's side of the transaction, which observes its statements. */
    OpenBranch work() {
        return open;
    }

    /** Stops monitoring the transaction and releases its slot, as no more work follows. */
    void isOver() {
        open.isOver();
        slot.isOver();
    }

    /**
     * Describes a conflict with rows of another branch of the same global transaction, if any. Call it just before the
     * rollback, while the locks can still be inspected.
     */
    Optional<String> overlap() {
        try {
            return branches().overlap(key(), start.session().backend());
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
    BranchEnding.Ended end(Connection connection, Duration timeLeft) {
        open.isOver();
        try {
            return new BranchEnding(start, open, branches(), slot, givenOut, site.replica()).vote(connection, timeLeft);
        } finally {
            slot.isOver();
        }
    }
}
