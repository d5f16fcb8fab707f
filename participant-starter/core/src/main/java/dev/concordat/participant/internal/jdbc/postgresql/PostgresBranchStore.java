package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.branch.PhaseTwoPlan;
import dev.concordat.participant.internal.jdbc.dialect.BranchStart;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.OpenBranch;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.recovery.BlockingBranch;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

/** The branches of one PostgreSQL database. A gid is the name of the prepared transaction as it is. */
final class PostgresBranchStore implements BranchStore {

    private final DataSource phaseTwo;
    private final PreparedTransactions prepared;
    private final FenceLocation fence;
    private final PrepareRole roles;
    private final Notifiers notifiers;
    private final LockInspector locks;
    private final BranchWatch watch;
    private final ReplicationBarrier barrier;

    PostgresBranchStore(DataSource phaseTwo) {
        this.phaseTwo = phaseTwo;
        this.prepared = new PreparedTransactions(phaseTwo, System::nanoTime);
        this.fence = new FenceLocation(phaseTwo);
        this.roles = new PrepareRole(phaseTwo, System::nanoTime);
        this.notifiers = new Notifiers(phaseTwo, System::nanoTime);
        this.locks = new LockInspector(phaseTwo);
        this.watch = new BranchWatch(locks, notifiers::refresh);
        this.barrier = new ReplicationBarrier(phaseTwo, fence);
    }

    BranchWatch watch() {
        return watch;
    }

    PrepareRole roles() {
        return roles;
    }

    @Override
    public boolean mayNotify(String sql) {
        return notifiers.areMentionedIn(sql);
    }

    @Override
    public OpenBranch open(BranchStart start) {
        return new PostgresBranch(start, notifiers, watch(), new PostgresPrepare(start, fence, roles(), prepared));
    }

    @Override
    public Optional<Found> find(Gid.Owner owner, BranchKey key) {
        return prepared.find(owner, key);
    }

    @Override
    public boolean isPrepared(Gid gid) {
        return prepared.isPrepared(gid.format());
    }

    @Override
    public List<PreparedBranch> inDoubt(Gid.Owner owner) {
        return prepared.all(owner);
    }

    @Override
    public List<BlockingBranch> blocking(Gid.Owner owner) {
        return new BlockingBranches(phaseTwo, owner).look();
    }

    @Override
    public Performed commit(Gid.Owner owner, String gid, @Nullable String role) {
        return perform(() -> prepared.commit(gid, role));
    }

    @Override
    public Performed rollBack(Gid.Owner owner, String gid, @Nullable String role) {
        return perform(() -> {
            prepared.rollBack(gid, role);
            return false;
        });
    }

    private static Performed perform(BooleanSupplier replicated) {
        try {
            return new Performed(PhaseTwoPlan.Effect.DONE, replicated.getAsBoolean());
        } catch (DataAccessException e) {
            return switch (SqlStates.of(e)) {
                // The transaction is gone or belongs to another role; the next query shows which.
                case PostgresStates.UNDEFINED_OBJECT, PostgresStates.INSUFFICIENT_PRIVILEGE ->
                    new Performed(PhaseTwoPlan.Effect.OVERTAKEN, false);
                case PostgresStates.NOT_IN_PREREQUISITE_STATE -> new Performed(PhaseTwoPlan.Effect.BUSY, false);
                default -> throw e;
            };
        }
    }

    @Override
    public List<String> holders(Gid.Owner owner, TransactionId transaction) {
        return PostgresConversation.holders(new JdbcTemplate(phaseTwo), transaction);
    }

    @Override
    public boolean awaitReplication(Gid.Owner owner) {
        return barrier.await(owner);
    }

    @Override
    public List<String> unfinishable(Gid.Owner owner) {
        return prepared.foreign(owner).stream()
                .map(found -> found.gid() + ": prepared, owner " + found.owner() + ", this service is " + found.self()
                        + ": GRANT " + found.owner() + " TO " + found.self())
                .toList();
    }

    @Override
    public Optional<String> overlap(Gid.Owner owner, BranchKey key, int backend) {
        return locks.overlap(owner, key, backend).map(LockInspector.Overlap::explanation);
    }

    @Override
    public void forget() {
        roles.forget();
    }
}
