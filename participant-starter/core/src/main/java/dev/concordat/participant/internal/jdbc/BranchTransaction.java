package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.BranchRegistry;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the database transaction of a branch from its first statement to its vote. The starter sends no SQL of its own
 * before that statement. Used by one thread at a time: the one that works in the transaction.
 */
final class BranchTransaction {

    private static final Logger LOG = LoggerFactory.getLogger(BranchTransaction.class);

    /** Tracking more distinct queries is not worth the cost. */
    private static final int MAX_QUERIES = 20;

    private final BranchKey key;
    private final @Nullable BranchKey givenOut;
    private final BranchSettings settings;
    private final Databases.Home.At home;
    private final PostgresBranchResource resource;
    private final SqlTexts texts;
    private final DriverView driver;
    private final int backend;
    private final StatementWait waiting;
    private final String usualBound;
    private final SlotGate.Slot slot;
    private boolean written;
    private boolean mayNotify;
    private boolean executed;
    private boolean wasOpen;
    private boolean passedBy;
    private boolean mayBound;
    private boolean seemsToRead = true;
    private final Set<String> queries = new HashSet<>();

    /**
     * The result of ending the transaction.
     *
     * @param gid name of the prepared transaction; null unless the vote is {@code prepared}
     * @param problem the failure that occurred while ending it, if any
     * @param elsewhere whether it was ended by SQL, so that its outcome is unknown
     */
    record Ended(Vote vote, @Nullable Gid gid, @Nullable Exception problem, boolean elsewhere) {}

    /**
     * Starts tracking a transaction.
     *
     * @param name the id that {@link #open} assigned in this scope
     */
    BranchTransaction(
            BranchScope scope,
            BranchId name,
            BranchSettings settings,
            Databases.Home.At home,
            SqlTexts texts,
            DriverView driver,
            SlotGate.Slot slot) {
        this.key = new BranchKey(scope.transaction(), name);
        this.settings = settings;
        this.home = home;
        this.resource = home.database().resource();
        this.givenOut = home.tag() == null
                ? null
                : scope.book()
                        .givenOut(name, home.tag())
                        .map(before -> new BranchKey(scope.transaction(), before))
                        .orElse(null);
        this.texts = texts;
        this.driver = driver;
        this.backend = home.reached().backend();
        this.waiting = new StatementWait(key, backend, settings.lockTimeout());
        boolean boundsItself = home.reached().boundsWaits();
        if (boundsItself) {
            waiting.boundByTheApplication();
        }
        this.usualBound = boundsItself
                ? home.reached().lockTimeout()
                : settings.lockTimeout().toMillis() + "ms";
        resource.watch().add(waiting);
        this.slot = slot;
        slot.isTaken();
    }

    /** Assigns a branch id to the local transaction that begins in this scope. */
    static BranchId open(BranchRegistry book, @Nullable String tag) {
        return tag == null ? book.openLocal() : book.openLocalIn(tag);
    }

    BranchKey key() {
        return key;
    }

    /**
     * Returns the key without the database tag, by which the caller knows the branch; null if no caller assigned one.
     */
    @Nullable
    BranchKey givenOut() {
        return givenOut;
    }

    /** Whether it began on a replica, where phase two could not finish it. */
    boolean isOnReplica() {
        return home.isReplica();
    }

    DriverView driver() {
        return driver;
    }

    PostgresBranchResource resource() {
        return resource;
    }

    /** Returns the traits of an SQL text. */
    SqlTraits traits(String sql) {
        return texts.traits(sql);
    }

    /** Inspects SQL that is about to be executed; {@code sql} is null if the text is unknown. */
    void uses(@Nullable String sql) {
        if (sql == null) {
            seemsToRead = false;
            return;
        }
        SqlTraits traits = texts.traits(sql);
        seemsToRead &= traits.seemsToRead() && queries.size() < MAX_QUERIES;
        if (seemsToRead) {
            queries.add(sql);
        }
        if (traits.endsTransaction() != null) {
            throw Refusals.transactionCommand(key.transaction(), traits.endsTransaction());
        }
        mayNotify |= traits.mentionsNotify() || resource.notifiers().areMentionedIn(sql);
        if (traits.mentionsLockTimeout()) {
            mayBound = true;
            waiting.boundByTheApplication();
        }
    }

    void runs(Statement statement) {
        executed = true;
        waiting.begins(statement);
    }

    void rests() {
        waiting.ends();
        wasOpen |= driver.state() == DriverView.State.OPEN || driver.state() == DriverView.State.FAILED;
    }

    /** Whether the database transaction was open and has since ended. */
    boolean isGone() {
        return wasOpen && driver.state() == DriverView.State.IDLE;
    }

    /** Records that the driver's connection was unwrapped, so statements on it cannot be observed. */
    void isPassedBy() {
        passedBy = true;
        waiting.passedBy();
    }

    /** Records that the server reported written rows, which saves the query for writes. */
    void hasWritten() {
        written = true;
    }

    /** Whether the transaction is known to have written or may have notified, without querying the server. */
    boolean isKnownToDoMore() {
        return written || mayNotify;
    }

    private BranchEnding.Traces traces() {
        return new BranchEnding.Traces(
                written, mayNotify, executed, wasOpen || passedBy, seemsToRead && !mayNotify && !passedBy);
    }

    /**
     * Records that the transaction wrote although it seemed to only read. Its queries are no longer assumed to be
     * read-only.
     */
    void hasWrittenUnseen() {
        texts.haveWritten(queries);
    }

    /** Returns the statement that limits the lock wait of PREPARE. */
    String waitBound() {
        return mayBound || passedBy ? GuardedPrepare.boundUnlessSet(usualBound) : GuardedPrepare.bound(usualBound);
    }

    /** Returns the exception to throw for a failed statement. */
    Exception explains(SQLException e) {
        return waiting.explains(e);
    }

    /** Stops monitoring the transaction and releases its slot, as no more work follows. */
    void isOver() {
        resource.watch().remove(waiting);
        slot.isOver();
    }

    /**
     * Describes a conflict with rows of another branch of the same global transaction, if any. Call it just before the
     * rollback, while the locks can still be inspected.
     */
    Optional<String> overlap() {
        try {
            return resource.overlap(key, backend).map(LockInspector.Overlap::explanation);
        } catch (RuntimeException e) {
            // The check only improves an error message.
            LOG.debug(
                    "Could not determine whether a branch conflicted with"
                            + " another branch's rows, transaction={}, branch={}",
                    key.transaction(),
                    key.branch(),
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
    Ended end(Connection connection, Duration timeLeft) {
        resource.watch().remove(waiting);
        try {
            return new BranchEnding(this, settings, slot, traces()).vote(connection, timeLeft);
        } finally {
            slot.isOver();
        }
    }
}
