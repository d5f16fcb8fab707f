package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.connection.ConnectionSupplier;
import dev.concordat.participant.internal.jdbc.connection.FilterBypass;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/**
 * Proves at startup that branches work: prepares one on the application's connection, with only its fence row, and lists
 * and rolls it back through phase two. No coordinator knows its transaction, so recovery aborts it if this process dies.
 *
 * <p>The commit statement is sent before the branch exists. A real commit could race with another instance's recovery, which
 * would report a hazard.
 */
final class BranchTrial implements OpenBranch.VoteContext {

    private static final Logger LOG = LoggerFactory.getLogger(BranchTrial.class);
    private static final Duration BRANCH_TIMEOUT = Duration.ofSeconds(5);
    private static final int WAIT_SECONDS = 10;

    private final DatabaseEntry entry;
    private final ConnectionSupplier application;
    private final BranchStore store;
    private final Gid.Owner owner;
    private final Gid gid;
    private volatile String step = "connect";

    /** {@code application} opens a connection as the application gets it, through its wrappers. */
    BranchTrial(DatabaseEntry entry, ConnectionSupplier application) {
        this.entry = entry;
        this.application = application;
        this.store = entry.database().resource().branches().store();
        this.owner = entry.database().resource().owner();
        BranchKey key = owner.key(owner.cluster(), new TransactionIds(Clock.systemUTC()).next(), new BranchId("trial"));
        this.gid = new Gid(owner, key, BRANCH_TIMEOUT);
    }

    /**
     * Returns what prevents branches for good, if anything. The trial has its own thread, because PREPARE waits for a
     * synchronous standby without a limit, and so may a request for one of the application's connections.
     */
    Optional<Diagnosis> run() {
        FutureTask<Optional<Diagnosis>> trial = new FutureTask<>(this::execute);
        DaemonThreads.start("concordat-trial", trial);
        try {
            return trial.get(WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            return step.equals("connect") || SqlStates.isTemporary(e) ? inconclusive(e.getCause()) : failed(e);
        } catch (TimeoutException e) {
            return inconclusive(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return inconclusive(e);
        }
    }

    private Optional<Diagnosis> execute() throws SQLException {
        try (BorrowedConnection borrowed = new BorrowedConnection(FilterBypass.wrap(application.get()))) {
            Connection connection = borrowed.connection();
            Dialect dialect = new Dialects().of(connection);
            step = "list branches";
            var unused = store.inDoubt(owner);
            ConnectionMetadata session = dialect.metadata(connection, true);
            if (session.standby()
                    || connection.isReadOnly()
                    || !session.database()
                            .equals(entry.database().fetchMetadata().database())) {
                return Optional.empty();
            }
            // First, so that no branch is prepared that phase two could not finish.
            step = "commit or roll back a branch";
            store.probePhaseTwo(gid);
            step = "prepare a branch";
            // Ends a transaction that the pool's test query has left open.
            borrowed.setAutoCommit(true);
            borrowed.setAutoCommit(false);
            // The pool's test query or initialization SQL may have left a transaction open.
            connection.commit();
            prepare(
                    dialect,
                    connection,
                    new BranchStart(
                            owner,
                            gid.key(),
                            dialect.driver(connection),
                            session,
                            Duration.ZERO,
                            BRANCH_TIMEOUT,
                            false,
                            WaitReporter.NONE));
        }
        step = "finish a prepared branch";
        return finish();
    }

    private void prepare(Dialect dialect, Connection connection, BranchStart start) throws SQLException {
        // Another store, because the first branch of a store decides where lock waits are reported.
        OpenBranch branch = dialect.branches(entry.database().phaseTwo()).open(start);
        try {
            BorrowedConnection.cleanUp(connection, () -> {
                branch.begin(connection);
                Sql.execute(connection, "select 1");
                branch.prepare(connection, gid, this);
            });
        } finally {
            branch.onEnd();
        }
    }

    /** Another instance's recovery may roll the branch back at any time, so its absence is no failure. */
    private Optional<Diagnosis> finish() {
        Optional<BranchStore.PreparedTransaction> prepared = store.find(owner, gid.key());
        if (prepared.filter(BranchStore.PreparedTransaction::isForeign).isPresent()) {
            return Optional.of(new Diagnosis(
                    "phase two may not finish the trial branch " + gid.format(),
                    "Run GRANT " + prepared.get().owner() + " TO "
                            + prepared.get().serviceRole() + "."));
        }
        prepared.ifPresent(branch -> store.rollBack(owner, branch.gid(), branch.role()));
        if (entry.database().resource().branches().journal().find(gid.key()).equals(Optional.of(FenceKind.WORK))) {
            return Optional.of(rejected("the fence row of a trial branch was not rolled back"));
        }
        return Optional.empty();
    }

    private Optional<Diagnosis> failed(ExecutionException e) {
        LOG.debug("The trial branch failed, dataSource={}", entry.source(), e);
        return Optional.of(rejected("a trial could not " + step + ": "
                + NestedExceptionUtils.getMostSpecificCause(e).getMessage()));
    }

    /** Describes a statement of the starter that was rejected. */
    static Diagnosis rejected(String problem) {
        return new Diagnosis(
                problem,
                "Grant SELECT, INSERT and DELETE on concordat_fence to the user of the application, and let the"
                        + " starter's SQL pass any filter or proxy before the database, which must not share sessions."
                        + " On MySQL and MariaDB, concordat_fence must be an InnoDB table, and sql_mode must not be ORACLE.");
    }

    private Optional<Diagnosis> inconclusive(@Nullable Throwable e) {
        LOG.warn(
                "Could not verify at startup that branches work, dataSource={}, step={}, problem={}",
                entry.source(),
                step,
                String.valueOf(e));
        return Optional.empty();
    }

    @Override
    public void prepare(Gid gid, Sql.Action preparation) throws SQLException {
        preparation.run();
    }

    @Override
    public void onTrialPrepareRolledBack(Gid gid) {}

    @Override
    public boolean isPrepared(Gid gid) {
        return true;
    }

    @Override
    public BranchRefusedException onEndedExternally() {
        return Refusals.endedExternally(gid.key());
    }
}
