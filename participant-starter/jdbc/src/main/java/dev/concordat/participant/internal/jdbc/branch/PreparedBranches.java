package dev.concordat.participant.internal.jdbc.branch;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.DialectPart;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.fence.JdbcFenceJournal;
import dev.concordat.participant.internal.jdbc.watch.SessionProbe;
import dev.concordat.participant.internal.jdbc.watch.SessionWatch;
import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.transaction.branch.BranchEvidence;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * What this instance knows and can find out about the branches of one database: their prepared transactions, fence rows
 * and slots. Thread-safe.
 */
public final class PreparedBranches {

    private static final int MAX_CACHED = 10_000;
    private static final Duration RETENTION = Duration.ofHours(1);

    private final DialectPart<BranchStore> store;
    private final Gid.Owner owner;
    private final JdbcFenceJournal journal;
    private final SlotAllocator slots;
    private final PrimaryTracker primaryTracker = new PrimaryTracker();
    private final SessionWatch watch;
    private final ExpiringCache<TransactionId, BranchKey> writes =
            new ExpiringCache<>(MAX_CACHED, RETENTION, System::nanoTime);
    private final ExpiringCache<BranchKey, String> gidCache =
            new ExpiringCache<>(MAX_CACHED, RETENTION, System::nanoTime);

    public PreparedBranches(DataSource phaseTwo, Gid.Owner owner, JdbcFenceJournal journal, SlotAllocator slots) {
        this.store = new DialectPart<>(phaseTwo, Dialect::branches);
        this.owner = owner;
        this.journal = journal;
        this.slots = slots;
        this.watch = new SessionWatch(new SessionProbe(phaseTwo, new Dialects()));
    }

    public BranchStore store() {
        return store.get();
    }

    public Gid.Owner owner() {
        return owner;
    }

    public JdbcFenceJournal journal() {
        return journal;
    }

    public SlotAllocator slots() {
        return slots;
    }

    public PrimaryTracker primaryTracker() {
        return primaryTracker;
    }

    public SessionWatch watch() {
        return watch;
    }

    void recordPreparedWrite(BranchKey key) {
        if (!hasPreparedWrite(key.transaction())) {
            writes.put(key.transaction(), key);
        }
    }

    /** Whether this instance has prepared a write of the application here, and has not finished that branch. */
    public boolean hasPreparedWrite(TransactionId transaction) {
        return writes.get(transaction).flatMap(gidCache::get).isPresent();
    }

    /** Whether this instance has prepared any branch here that it has not finished. */
    public boolean hasUnfinished() {
        return gidCache.anyKeyMatches(key -> true);
    }

    /** Returns the gids of the unfinished branches that this instance has prepared. */
    public ExpiringCache<BranchKey, String> gidCache() {
        return gidCache;
    }

    /** Drops what is cached about a branch that has finished. */
    public void forget(BranchKey key) {
        gidCache.remove(key);
        writes.get(key.transaction()).filter(key::equals).ifPresent(write -> writes.remove(write.transaction()));
    }

    /** Clears the dialect's caches, because the connections now reach another database or use another role. */
    public void clearDialectCaches() {
        store.ifCreated().ifPresent(BranchStore::clearCache);
    }

    /** Caches the gid, which saves a lookup if the order reaches the preparing instance. Only an optimization. */
    public void cacheGid(Gid gid) {
        gidCache.put(gid.key(), gid.format());
    }

    /** Whether this database has a tombstone for the branch. */
    public boolean isAborted(BranchKey key) {
        return journal.find(key).filter(kind -> kind == FenceKind.TOMBSTONE).isPresent();
    }

    /**
     * The evidence about a branch in this database.
     *
     * @throws IllegalStateException if it was not read from one primary
     */
    public BranchEvidence readEvidence(BranchKey key) {
        long epoch = primaryTracker.epoch();
        BranchEvidence evidence = read(key);
        if (!primaryTracker.isSamePrimarySince(epoch)) {
            throw new IllegalStateException(PrimaryTracker.PRIMARY_CHANGED);
        }
        return evidence;
    }

    /** Reads the fence last, so that a branch that is committed in between is seen there. */
    private BranchEvidence read(BranchKey key) {
        Optional<BranchStore.PreparedTransaction> found = store().find(owner, key);
        if (found.isPresent()) {
            return found.get().isForeign()
                    ? new BranchEvidence.Foreign(
                            found.get().owner(), found.get().serviceRole())
                    : new BranchEvidence.Prepared();
        }
        return journal.find(key).<BranchEvidence>map(BranchEvidence.Fenced::new).orElseGet(BranchEvidence.Absent::new);
    }

    public void releaseSlot(String gid, boolean committed) {
        DatabaseIdentity database = primaryTracker.database();
        if (database != null) {
            slots.onCompleted(database, gid, committed);
        }
    }

    /**
     * Whether a PREPARE without a clear response has happened and has reached the synchronous standbys. False proves nothing:
     * it may still be in flight.
     */
    public boolean isPrepared(Gid gid) {
        long epoch = primaryTracker.epoch();
        return store().isPrepared(gid) && store().awaitReplication(owner) && primaryTracker.isSamePrimarySince(epoch);
    }

    /** Describes the tables shared between a branch that is rolling back and an earlier prepared branch of its transaction. */
    public Optional<String> describeSelfConflict(BranchKey key, int backend) {
        boolean firstBranch =
                !gidCache.anyKeyMatches(other -> other.transaction().equals(key.transaction()));
        return firstBranch ? Optional.empty() : store().overlap(owner, key, backend);
    }
}
