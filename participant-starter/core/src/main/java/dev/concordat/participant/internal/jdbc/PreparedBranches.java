package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.BranchEvidence;
import dev.concordat.participant.internal.branch.FenceKind;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.DialectPart;
import dev.concordat.participant.internal.jdbc.fence.FenceJournal;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * What this instance knows and can find out about the branches of one database: their prepared transactions, fence rows
 * and slots. Thread-safe.
 */
final class PreparedBranches {

    private static final int MAX_REMEMBERED = 10_000;
    private static final Duration KEPT = Duration.ofHours(1);

    private final DialectPart<BranchStore> store;
    private final Gid.Owner owner;
    private final FenceJournal journal;
    private final SlotGate slots;
    private final ReachedServer server = new ReachedServer();
    private final EarlierCalls earlier = new EarlierCalls(System::nanoTime);
    private final ExpiringCache<BranchKey, String> remembered =
            new ExpiringCache<>(MAX_REMEMBERED, KEPT, System::nanoTime);

    PreparedBranches(DataSource phaseTwo, Gid.Owner owner, FenceJournal journal, SlotGate slots) {
        this.store = new DialectPart<>(phaseTwo, Dialect::branches);
        this.owner = owner;
        this.journal = journal;
        this.slots = slots;
    }

    BranchStore store() {
        return store.get();
    }

    Gid.Owner owner() {
        return owner;
    }

    FenceJournal journal() {
        return journal;
    }

    SlotGate slots() {
        return slots;
    }

    ReachedServer server() {
        return server;
    }

    EarlierCalls earlier() {
        return earlier;
    }

    /** Returns the gids of the unfinished branches that this instance has prepared. */
    ExpiringCache<BranchKey, String> remembered() {
        return remembered;
    }

    /** Clears the dialect's caches, because the connections now reach another database or use another role. */
    void forgetDatabase() {
        store.ifCreated().ifPresent(BranchStore::forget);
    }

    /** Caches the gid, which saves a lookup if the order reaches the preparing instance. Only an optimization. */
    void remember(Gid gid) {
        remembered.put(gid.key(), gid.format());
    }

    /** Whether this database has a tombstone for the branch. */
    boolean isAborted(BranchKey key) {
        return journal.find(key).filter(kind -> kind == FenceKind.TOMBSTONE).isPresent();
    }

    /**
     * The evidence about a branch in this database.
     *
     * @throws IllegalStateException if it was not read from one primary
     */
    BranchEvidence look(BranchKey key) {
        long mark = server.mark();
        BranchEvidence evidence = read(key);
        if (!server.isOnePrimarySince(mark)) {
            throw new IllegalStateException(ReachedServer.NOT_ONE_PRIMARY);
        }
        return evidence;
    }

    /** Reads the fence last, so that a branch that is committed in between is seen there. */
    private BranchEvidence read(BranchKey key) {
        Optional<BranchStore.Found> found = store().find(owner, key);
        if (found.isPresent()) {
            return found.get().isForeign()
                    ? new BranchEvidence.Foreign(
                            found.get().owner(), found.get().self())
                    : new BranchEvidence.Prepared();
        }
        return journal.find(key).<BranchEvidence>map(BranchEvidence.Fenced::new).orElseGet(BranchEvidence.Nothing::new);
    }

    void slotIsFree(String gid, boolean committed) {
        DatabaseIdentity reached = server.database();
        if (reached != null) {
            slots.ended(reached, gid, committed);
        }
    }

    /**
     * Whether a PREPARE without a clear response has happened and has reached the synchronous standbys. False proves nothing:
     * it may still be in flight.
     */
    boolean isPrepared(Gid gid) {
        long mark = server.mark();
        return store().isPrepared(gid) && store().awaitReplication(owner) && server.isOnePrimarySince(mark);
    }

    /** Describes the tables shared between a branch that is rolling back and an earlier prepared branch of its transaction. */
    Optional<String> overlap(BranchKey key, int backend) {
        boolean first = !remembered.any(other -> other.transaction().equals(key.transaction()));
        return first ? Optional.empty() : store().overlap(owner, key, backend);
    }
}
