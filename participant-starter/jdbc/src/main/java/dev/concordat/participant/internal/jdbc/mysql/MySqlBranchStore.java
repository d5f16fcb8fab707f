package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.LockWaits;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.lockwait.LockWaitWatchdog;
import dev.concordat.participant.internal.recovery.BlockingBranch;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.PhaseTwoPlan;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.TransactionId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/**
 * The branches of one schema in MySQL or MariaDB. The fence row proves a commit. The server's response to XA COMMIT does
 * so only for {@link DetachedBranches}.
 */
final class MySqlBranchStore implements BranchStore {

    private static final Logger LOG = LoggerFactory.getLogger(MySqlBranchStore.class);

    private final MySqlDatabase database;
    private final XaRecover xaRecover;
    private final TableEngines engines;
    private final DetachedBranches detached = new DetachedBranches();
    private final XaSchema schema;
    private volatile @Nullable LockWaitWatchdog watchdog;

    MySqlBranchStore(MySqlDatabase database) {
        this.database = database;
        this.xaRecover = new XaRecover(database);
        this.engines = new TableEngines(database);
        this.schema = new XaSchema(database, engines, xaRecover, detached, new XaWarnings(), new AtomicBoolean());
    }

    @Override
    public synchronized void enableDeadlockDetection(boolean onAnyVersion) {
        if (watchdog == null) {
            LockViewAccess access = new LockViewAccess(database, onAnyVersion);
            access.checkAtStartup();
            watchdog = new LockWaitWatchdog(new InnoDbLockViews(database, access), () -> {});
        }
    }

    /** The views of the primary do not show a replica's sessions. */
    @Override
    public OpenBranch open(BranchStart start) {
        return new XaBranch(start, schema, start.session().standby() ? null : watchdog);
    }

    /** Any user may finish any prepared transaction. */
    @Override
    public Optional<PreparedTransaction> find(Gid.Owner owner, BranchKey key) {
        return xaRecover.find(owner, key).map(gid -> new PreparedTransaction(gid.format(), "", "", true, false));
    }

    @Override
    public boolean isPrepared(Gid gid) {
        return xaRecover.all().contains(Xid.of(gid, database.schema()));
    }

    @Override
    public List<PreparedBranch> inDoubt(Gid.Owner owner) {
        return xaRecover.list(owner).owned().stream()
                .map(branch -> new PreparedBranch(branch.gid().key(), branch.age(), branch.timeout()))
                .toList();
    }

    @Override
    public List<Gid> preparedByAnyParticipant() {
        return xaRecover.ofAnyParticipant();
    }

    /** The locks of a prepared transaction cannot be seen without privileges. */
    @Override
    public List<BlockingBranch> blocking(Gid.Owner owner) {
        return xaRecover.list(owner).owned().stream()
                .map(branch ->
                        new BlockingBranch(branch.gid().key(), Instant.now().minus(branch.age()), List.of()))
                .toList();
    }

    @Override
    public WriteResult commit(Gid.Owner owner, String text, @Nullable String role) {
        Gid gid = Gid.parse(owner, text).orElseThrow();
        long epoch = database.epoch();
        boolean wasDetached = detached.remove(gid, epoch);
        PhaseTwoPlan.Effect effect = finish("xa commit ", gid);
        boolean proven = wasDetached && database.epoch() == epoch;
        if (effect == PhaseTwoPlan.Effect.DONE && !proven && !isCommitted(gid)) {
            LOG.error(
                    "The server reported a commit that did not happen. The branch keeps its locks, and is committed after the"
                            + " database server has been restarted, transaction={}, branch={}",
                    gid.key().transaction(),
                    gid.key().branch());
            return new WriteResult(PhaseTwoPlan.Effect.BUSY, false);
        }
        return new WriteResult(effect, effect == PhaseTwoPlan.Effect.DONE);
    }

    private boolean isCommitted(Gid gid) {
        return database.jdbc()
                .queryForList(database.fence().selectKind(gid.owner(), gid.key()), String.class)
                .contains("work");
    }

    @Override
    public WriteResult rollBack(Gid.Owner owner, String text, @Nullable String role) {
        Gid gid = Gid.parse(owner, text).orElseThrow();
        detached.remove(gid, database.epoch());
        return new WriteResult(finish("xa rollback ", gid), false);
    }

    /** MariaDB's driver logs a warning for each error, so there the server handles the expected one. */
    @Override
    public void probePhaseTwo(Gid gid) {
        if (!database.isMariaDb()) {
            BranchStore.super.probePhaseTwo(gid);
            return;
        }
        String xid = Xid.of(gid, database.schema()).sql();
        String sql = "begin not atomic declare continue handler for " + MySqlErrors.XA_UNKNOWN
                + " begin end; xa commit " + xid + "; xa rollback " + xid + "; end";
        database.executeOnPrimary(sql);
    }

    private PhaseTwoPlan.Effect finish(String command, Gid gid) {
        try {
            String sql = command + Xid.of(gid, database.schema()).sql();
            // A backup's lock delays all other commits too. Waiting here finishes the branch as soon as it is released.
            return LockWaits.repeat(() -> {
                database.executeOnPrimary(sql);
                return PhaseTwoPlan.Effect.DONE;
            });
        } catch (DataAccessException e) {
            return switch (MySqlErrors.of(e)) {
                // Finished, being finished, or still bound to its session; the next query shows which.
                case MySqlErrors.XA_UNKNOWN, MySqlErrors.XA_ROLLED_BACK -> PhaseTwoPlan.Effect.LOST_RACE;
                default -> throw e;
            };
        }
    }

    /** A transaction that the server no longer lists, or not yet again, still holds the lock on its fence row. */
    @Override
    public Optional<String> pendingReason(Gid.Owner owner, BranchKey key) {
        String locking = database.fence().selectKind(owner, key)
                + (database.isMariaDb() ? " lock in share mode nowait" : " for share nowait");
        try {
            if (!database.jdbc().queryForList(locking, String.class).isEmpty()) {
                return Optional.of("the branch has just been finished");
            }
        } catch (DataAccessException e) {
            if (MySqlErrors.of(e) != MySqlErrors.LOCK_TIMEOUT && MySqlErrors.of(e) != MySqlErrors.LOCK_NOWAIT) {
                throw e;
            }
            return Optional.of("a transaction that XA RECOVER does not list holds the fence row of this branch."
                    + " If that lasts, restart the database server, which then lists it again");
        }
        return Boolean.TRUE.equals(database.jdbc().execute(MySqlDatabase::isReplica))
                ? Optional.of("the database is read-only, so it may be a replica")
                : Optional.empty();
    }

    @Override
    public List<String> holders(Gid.Owner owner, TransactionId transaction) {
        return MySqlConversation.holders(database, owner, transaction);
    }

    @Override
    public void clearCache() {
        database.clearCache();
    }
}
