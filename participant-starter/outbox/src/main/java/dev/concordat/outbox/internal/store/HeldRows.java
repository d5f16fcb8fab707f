package dev.concordat.outbox.internal.store;

import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.Enlistment;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/**
 * The resource for messages that cannot be part of a prepared transaction: those of a TCC try, and those sent without a local
 * transaction. Their rows commit immediately but name a branch, whose commit releases them and whose abort deletes them. Both write
 * a fence row as evidence. Rows that race with an abort have no effect until recovery deletes them. Thread-safe.
 */
public final class HeldRows implements ParticipantResource {

    private static final Logger LOG = LoggerFactory.getLogger(HeldRows.class);

    /** Saga steps may be many and wait for days. The coordinators know each of them, so recovery rarely needs them. */
    private static final Duration STEP_SCAN_INTERVAL = Duration.ofMinutes(1);

    private final OutboxStores stores;
    private final Gid.Owner owner;
    private final BooleanSupplier incomplete;
    private volatile long nextStepScan = System.nanoTime();

    /** What a database has of a branch: messages that are still held, or else its outcome. */
    private record BranchState(
            HeldStore store, List<Long> ids, @Nullable FenceKind outcome) {

        FenceKind finish(BranchKey branch, FenceKind requested) {
            return outcome == null ? store.finish(branch, ids, requested) : outcome;
        }
    }

    /** Creates the resource for all databases; {@code incomplete} returns whether the stores currently lack one. */
    public HeldRows(OutboxStores stores, Gid.Owner owner, BooleanSupplier incomplete) {
        this.stores = stores;
        this.owner = owner;
        this.incomplete = incomplete;
    }

    /** Differs from that of {@link LegacyHeldRows}, whose stored branches have no fence row as evidence. */
    @Override
    public String name() {
        return "outbox2";
    }

    /** Stores a message durably; false if the branch has ended or already has this message. */
    public boolean hold(OutboxStore store, Message message, BranchKey branch, Duration timeout) {
        return store.held(owner).insert(message, branch, timeout);
    }

    /** Inserts messages in the transaction of a TCC try, whose record rejects late and duplicate calls. */
    public void hold(Connection connection, List<Message> messages, Enlistment enlistment) {
        stores.insert(connection, messages, HeldStore.heldBy(owner, enlistment.branch()), enlistment.timeLeft());
    }

    @Override
    public VoteOutcome vote(BranchKey branch) {
        BranchState state = find(branch).orElse(null);
        return (state == null ? reject(branch) : state.outcome()) == FenceKind.TOMBSTONE
                ? VoteOutcome.refused("the outbox holds no messages of this branch")
                : VoteOutcome.prepared();
    }

    @Override
    public CommitOutcome commit(BranchKey branch) {
        return commit(
                branch,
                CommitOutcome.hazard(
                        "the outbox has neither the messages of this branch nor its fence row, so they may be lost"));
    }

    /** Returns {@code ifUnknown} only if all databases were searched. One can fail over or be promoted during the search. */
    CommitOutcome commit(BranchKey branch, CommitOutcome ifUnknown) {
        boolean wasIncomplete = incomplete.getAsBoolean();
        return find(branch)
                .map(state -> state.finish(branch, FenceKind.WORK) == FenceKind.WORK
                        ? CommitOutcome.done()
                        : CommitOutcome.hazard("the messages of this branch were deleted by a rollback"))
                .orElseGet(() -> wasIncomplete || incomplete.getAsBoolean()
                        ? CommitOutcome.retry(
                                "a database that may hold the messages is a standby, or its DataSource is not created yet")
                        : ifUnknown);
    }

    @Override
    public RollbackOutcome rollback(BranchKey branch) {
        FenceKind outcome = find(branch)
                .map(state -> state.finish(branch, FenceKind.TOMBSTONE))
                .orElseGet(() -> reject(branch));
        return outcome == FenceKind.TOMBSTONE
                ? RollbackOutcome.done()
                : RollbackOutcome.retry("the messages of this branch were released; an operator must check it");
    }

    /** Leaves a tombstone where a late message would be stored. */
    private FenceKind reject(BranchKey branch) {
        return stores.all().get(0).held(owner).finish(branch, List.of(), FenceKind.TOMBSTONE);
    }

    /**
     * Reads the messages before the fence, so that a concurrent release is not missed. A branch has its rows in one database, so
     * another that is unreachable matters only until they are found. A tombstone does not end the search: late rows may be elsewhere.
     */
    private Optional<BranchState> find(BranchKey branch) {
        List<OutboxStore> all = stores.all();
        RuntimeException failure = all.isEmpty() ? new IllegalStateException("no database is available") : null;
        BranchState tombstone = null;
        for (OutboxStore database : all) {
            try {
                HeldStore store = database.held(owner);
                List<Long> ids = store.ids(branch);
                BranchState state = new BranchState(
                        store, ids, ids.isEmpty() ? store.outcome(branch).orElse(null) : null);
                if (!ids.isEmpty() || state.outcome() == FenceKind.WORK) {
                    return Optional.of(state);
                }
                tombstone = state.outcome() == null ? tombstone : state;
            } catch (DataAccessException e) {
                failure = e;
            }
        }
        if (failure != null && tombstone == null) {
            throw failure;
        }
        return Optional.ofNullable(tombstone);
    }

    /** Includes the branches of {@link LegacyHeldRows}. */
    @Override
    public List<PreparedBranch> inDoubt() {
        boolean withSteps = System.nanoTime() - nextStepScan >= 0;
        if (withSteps) {
            nextStepScan = System.nanoTime() + STEP_SCAN_INTERVAL.toNanos();
        }
        List<PreparedBranch> held = new ArrayList<>();
        for (OutboxStore store : stores.inUse()) {
            try {
                held.addAll(store.held(owner).branches(withSteps));
            } catch (DataAccessException e) {
                LOG.debug("Could not list the held messages of a database", e);
            }
        }
        return held;
    }
}
