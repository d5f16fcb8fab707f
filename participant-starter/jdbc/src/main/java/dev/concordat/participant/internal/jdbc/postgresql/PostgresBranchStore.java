package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.jdbc.lockwait.LockWaitWatchdog;
import dev.concordat.participant.internal.recovery.BlockingBranch;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.InstanceTag;
import dev.concordat.participant.internal.transaction.branch.PhaseTwoPlan;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;

/** The branches of one PostgreSQL database. A gid is the name of the prepared transaction as it is. */
final class PostgresBranchStore implements BranchStore {

    private final DataSource phaseTwo;
    private final PreparedTransactions prepared;
    private final FenceLocation fence;
    private final PrepareRole roles;
    private final FunctionEffects functions;
    private final LockInspector locks;
    private final LockWaitWatchdog watchdog;
    private final ReplicationBarrier barrier;

    PostgresBranchStore(DataSource phaseTwo) {
        this.phaseTwo = phaseTwo;
        this.prepared = new PreparedTransactions(phaseTwo);
        this.fence = new FenceLocation(phaseTwo);
        this.roles = new PrepareRole(phaseTwo, System::nanoTime);
        this.functions = new FunctionEffects(phaseTwo, System::nanoTime);
        this.locks = new LockInspector(phaseTwo);
        this.watchdog = new LockWaitWatchdog(locks, functions::refresh);
        this.barrier = new ReplicationBarrier(phaseTwo, fence);
    }

    LockWaitWatchdog watchdog() {
        return watchdog;
    }

    PrepareRole roles() {
        return roles;
    }

    @Override
    public boolean mayLock(String sql) {
        return functions.mayLock(sql);
    }

    @Override
    public boolean mayLockSession(String sql) {
        return functions.mayLockSession(sql);
    }

    @Override
    public boolean mayNotify(String sql) {
        return functions.mayNotify(sql);
    }

    @Override
    public OpenBranch open(BranchStart start) {
        return new PostgresBranch(start, functions, watchdog(), new PostgresPrepare(start, fence, roles(), prepared));
    }

    @Override
    public Optional<PreparedTransaction> find(Gid.Owner owner, BranchKey key) {
        return prepared.find(owner, key);
    }

    @Override
    public boolean isPrepared(Gid gid) {
        return prepared.isPrepared(gid.format());
    }

    @Override
    public List<Gid> preparedByAnyParticipant() {
        return prepared.ofAnyParticipant();
    }

    @Override
    public List<PreparedBranch> inDoubt(Gid.Owner owner) {
        return prepared.all(owner);
    }

    @Override
    public List<BlockingBranch> blocking(Gid.Owner owner) {
        return locks.blocking(owner);
    }

    @Override
    public WriteResult commit(Gid.Owner owner, String gid, @Nullable String role) {
        return execute(() -> prepared.commit(gid, role));
    }

    @Override
    public WriteResult rollBack(Gid.Owner owner, String gid, @Nullable String role) {
        return execute(() -> {
            prepared.rollBack(gid, role);
            return false;
        });
    }

    /** Unlike in phase two, a missing privilege is no race here. */
    @Override
    public void probePhaseTwo(Gid gid) {
        expectMissing(() -> prepared.commit(gid.format(), null));
        expectMissing(() -> prepared.rollBack(gid.format(), null));
    }

    private static void expectMissing(Runnable write) {
        try {
            write.run();
        } catch (DataAccessException e) {
            if (!PostgresStates.UNDEFINED_OBJECT.equals(SqlStates.of(e))) {
                throw e;
            }
        }
    }

    private static WriteResult execute(BooleanSupplier write) {
        try {
            return new WriteResult(PhaseTwoPlan.Effect.DONE, write.getAsBoolean());
        } catch (DataAccessException e) {
            return switch (SqlStates.of(e)) {
                // The transaction is gone or belongs to another role; the next query shows which.
                case PostgresStates.UNDEFINED_OBJECT, PostgresStates.INSUFFICIENT_PRIVILEGE ->
                    new WriteResult(PhaseTwoPlan.Effect.LOST_RACE, false);
                case PostgresStates.NOT_IN_PREREQUISITE_STATE -> new WriteResult(PhaseTwoPlan.Effect.BUSY, false);
                default -> throw e;
            };
        }
    }

    @Override
    public List<String> holders(Gid.Owner owner, TransactionId transaction) {
        return PostgresConversation.holders(IndependentJdbc.of(phaseTwo), transaction).stream()
                .filter(mark -> !InstanceTag.isForeign(mark, owner.participant()))
                .toList();
    }

    @Override
    public boolean awaitReplication(Gid.Owner owner) {
        return barrier.await(owner);
    }

    @Override
    public List<String> unfinishable(Gid.Owner owner) {
        return prepared.foreign(owner).stream()
                .map(transaction -> transaction.gid() + ": prepared, owner " + transaction.owner()
                        + ", this service is " + transaction.serviceRole() + ": GRANT " + transaction.owner() + " TO "
                        + transaction.serviceRole())
                .toList();
    }

    @Override
    public Optional<String> overlap(Gid.Owner owner, BranchKey key, int backend) {
        return locks.overlap(owner, key, backend);
    }

    @Override
    public void clearCache() {
        roles.clearCache();
    }
}
