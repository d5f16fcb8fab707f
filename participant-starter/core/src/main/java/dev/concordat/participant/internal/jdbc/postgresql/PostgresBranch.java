package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.Connections;
import dev.concordat.participant.internal.jdbc.dialect.ConversationSql;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A branch in PostgreSQL. Nothing precedes its first statement. It tracks what the statements reveal, so that the vote
 * takes one round trip in the usual cases.
 */
final class PostgresBranch implements OpenBranch {

    /** Tracking more distinct queries is not worth the cost. */
    private static final int MAX_QUERIES = 20;

    private static final ConversationSql CONVERSATION = new PostgresConversation();

    private final BranchKey key;
    private final PostgresDriver driver;
    private final Notifiers notifiers;
    private final BranchWatch watch;
    private final PostgresPrepare prepare;
    private final StatementWait waiting;
    private final String usualBound;
    private final Set<String> queries = new HashSet<>();
    private boolean written;
    private boolean mayNotify;
    private boolean executed;
    private boolean wasOpen;
    private boolean passedBy;
    private boolean mayBound;
    private boolean seemsToRead = true;

    PostgresBranch(BranchStart start, Notifiers notifiers, BranchWatch watch, PostgresPrepare prepare) {
        this.key = start.key();
        this.driver = (PostgresDriver) start.driver();
        this.notifiers = notifiers;
        this.watch = watch;
        this.prepare = prepare;
        this.waiting = new StatementWait(key, start.session().backend(), start.lockTimeout());
        boolean boundsItself = start.session().boundsWaits();
        if (boundsItself) {
            waiting.boundByTheApplication();
        }
        this.usualBound = boundsItself
                ? start.session().lockTimeout()
                : start.lockTimeout().toMillis() + "ms";
        watch.reportTo(start.waits(), start.session().database());
        watch.add(waiting);
    }

    @Override
    public void begin(Connection connection) {}

    @Override
    public void uses(@Nullable String sql) {
        if (sql == null) {
            seemsToRead = false;
            return;
        }
        PostgresTraits traits = driver.rules().traits(sql);
        seemsToRead &= traits.seemsToRead() && queries.size() < MAX_QUERIES;
        if (seemsToRead) {
            queries.add(sql);
        }
        if (traits.endsTransaction() != null) {
            throw Refusals.transactionCommand(key.transaction(), traits.endsTransaction());
        }
        mayNotify |= traits.mentionsNotify() || notifiers.areMentionedIn(sql);
        if (traits.mentionsLockTimeout()) {
            mayBound = true;
            waiting.boundByTheApplication();
        }
    }

    @Override
    public void runs(Statement statement) {
        executed = true;
        waiting.begins(statement);
    }

    @Override
    public void rests() {
        waiting.ends();
        wasOpen |= driver.state() == DriverView.State.OPEN || driver.state() == DriverView.State.FAILED;
    }

    @Override
    public void hasWritten() {
        written = true;
    }

    @Override
    public void isPassedBy() {
        passedBy = true;
        waiting.passedBy();
    }

    @Override
    public Exception explains(SQLException e) {
        return waiting.explains(e);
    }

    @Override
    public boolean isGone() {
        return wasOpen && driver.state() == DriverView.State.IDLE;
    }

    @Override
    public Optional<SQLException> failure() {
        return driver.state() == DriverView.State.FAILED
                ? Optional.of(new SQLException(
                        "A statement of this local transaction had failed, so it was rolled back",
                        PostgresStates.IN_FAILED_TRANSACTION))
                : Optional.empty();
    }

    @Override
    public Work leftOpen(Connection connection) {
        try {
            return isGone() || written || mayNotify || driver.hasWritten(connection) ? Work.WRITTEN : Work.READ;
        } catch (SQLException e) {
            // A failed transaction cannot be queried, so assume that it has written.
            return Work.WRITTEN;
        }
    }

    @Override
    public void isOver() {
        watch.remove(waiting);
    }

    @Override
    public boolean needsPrepare(Connection connection, Duration timeLeft, Voting voting) throws SQLException {
        if (written) {
            return true;
        }
        if (driver.state() == DriverView.State.IDLE) {
            if (wasOpen || passedBy) {
                throw voting.endedUnseen();
            }
            // An idle session proves nothing after a statement: a wrapper may have executed it in another session.
            if (!executed) {
                return false;
            }
        }
        if (seemsToRead && !mayNotify && !passedBy && driver.state() == DriverView.State.OPEN) {
            boolean committed = GuardedCommit.commit(connection, driver);
            if (!committed) {
                driver.rules().haveWritten(queries);
            }
            return !committed;
        }
        boolean assigned = driver.hasWritten(connection);
        if (!assigned && mayNotify) {
            prepare.proveSilent(connection, timeLeft, voting);
        }
        return assigned;
    }

    @Override
    public void commitReadOnly(Connection connection) throws SQLException {
        connection.commit();
    }

    @Override
    public void prepare(Connection connection, Gid gid, Voting voting) throws SQLException {
        if (driver.state() == DriverView.State.IDLE) {
            throw voting.endedUnseen();
        }
        String bound =
                mayBound || passedBy ? GuardedPrepare.boundUnlessSet(usualBound) : GuardedPrepare.bound(usualBound);
        prepare.prepare(connection, gid, bound, voting);
    }

    @Override
    public void rollBack(Connection connection) throws SQLException {
        Connections.cleanUp(connection, () -> {
            if (!driver.isSessionOf(connection)) {
                driver.rollBack();
            }
            connection.rollback();
        });
    }

    @Override
    public Exception explainsVote(SQLException e) {
        return PostgresRefusals.explained(key, e);
    }

    @Override
    public boolean isOutcomeUnknown(SQLException e) {
        return PostgresStates.isOutcomeUnknown(e);
    }

    @Override
    public ConversationSql conversation() {
        return CONVERSATION;
    }
}
