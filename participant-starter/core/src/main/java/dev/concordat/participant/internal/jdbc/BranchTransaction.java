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
 * A transaction of the database that is a branch, from its first statement, before which nothing of ours is sent, to its
 * vote. Of the thread that works in it, one at a time.
 */
final class BranchTransaction {

    private static final Logger LOG = LoggerFactory.getLogger(BranchTransaction.class);

    /** More are not worth it to be looked at. */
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
     * How it ended.
     *
     * @param gid name of what is prepared; null unless the vote says so
     * @param problem what went wrong on the way, if something did
     * @param elsewhere whether it was ended by SQL, so that nobody knows what became of it
     */
    record Ended(Vote vote, @Nullable Gid gid, @Nullable Exception problem, boolean elsewhere) {}

    /** @param name that {@link #open} gave it in this scope */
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

    /** A name for the local transaction that begins in this scope. */
    static BranchId open(BranchRegistry book, @Nullable String tag) {
        return tag == null ? book.openLocal() : book.openLocalIn(tag);
    }

    BranchKey key() {
        return key;
    }

    /** As which the caller knows it, who could not know in which database it would be; null if nobody had a name before. */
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

    /** What is known of a text. */
    SqlTraits traits(String sql) {
        return texts.traits(sql);
    }

    /** This text is about to be executed; null if nobody knows what. */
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

    /** Whether its transaction was open and is no more. */
    boolean isGone() {
        return wasOpen && driver.state() == DriverView.State.IDLE;
    }

    /** The driver's own connection was handed out: what happens on it is not seen. */
    void isPassedBy() {
        passedBy = true;
        waiting.passedBy();
    }

    /** The server has counted rows that were written, so that there is no need to ask. */
    void hasWritten() {
        written = true;
    }

    /** Whether it has written, or may have notified, without a question to the server. */
    boolean isKnownToDoMore() {
        return written || mayNotify;
    }

    private BranchEnding.Traces traces() {
        return new BranchEnding.Traces(
                written, mayNotify, executed, wasOpen || passedBy, seemsToRead && !mayNotify && !passedBy);
    }

    /** It seemed to read, and has written: its queries are not taken for readers again. */
    void hasWrittenUnseen() {
        texts.haveWritten(queries);
    }

    /** The statement that bounds what PREPARE may wait for. */
    String waitBound() {
        return mayBound || passedBy ? GuardedPrepare.boundUnlessSet(usualBound) : GuardedPrepare.bound(usualBound);
    }

    /** What to throw for a statement that failed. */
    Exception explains(SQLException e) {
        return waiting.explains(e);
    }

    /** Nothing more is done in it. */
    void isOver() {
        resource.watch().remove(waiting);
        slot.isOver();
    }

    /** It is about to be rolled back, and is still there to be looked at: whether it met rows of its own transaction. */
    Optional<String> overlap() {
        try {
            return resource.overlap(key, backend).map(LockInspector.Overlap::explanation);
        } catch (RuntimeException e) {
            // It is only for a better message.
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
     * Ends it: plainly if it wrote nothing, else by preparing it. On any failure it is rolled back and refused.
     *
     * @param timeLeft until the deadline, never negative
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
