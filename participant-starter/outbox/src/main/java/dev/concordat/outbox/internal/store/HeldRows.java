package dev.concordat.outbox.internal.store;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/**
 * The resource for messages that cannot be part of a prepared transaction: those of a TCC try, and those sent without a local
 * transaction. Their rows commit immediately but name a branch, whose commit releases them and whose abort deletes them.
 *
 * <p>It keeps no evidence or tombstones. Rows are deleted only after an abort, so a commit that finds none has run before, and
 * rows that arrive after an abort have no effect until recovery deletes them. Thread-safe.
 */
public final class HeldRows implements ParticipantResource {

    private static final Logger LOG = LoggerFactory.getLogger(HeldRows.class);

    private final OutboxStores stores;

    /** Creates the resource for all databases. */
    public HeldRows(OutboxStores stores) {
        this.stores = stores;
    }

    @Override
    public String name() {
        return "outbox";
    }

    @Override
    public VoteOutcome vote(BranchKey branch) {
        return inDoubt().stream().anyMatch(held -> held.branch().equals(branch))
                ? VoteOutcome.prepared()
                : VoteOutcome.refused("the outbox holds no messages of this branch");
    }

    @Override
    public CommitOutcome commit(BranchKey branch) {
        finish(branch, true);
        return CommitOutcome.done();
    }

    @Override
    public RollbackOutcome rollback(BranchKey branch) {
        finish(branch, false);
        return RollbackOutcome.done();
    }

    /** A branch has its rows in one database, so another that is unreachable matters only until they are found. */
    private void finish(BranchKey branch, boolean committed) {
        List<OutboxStore> all = stores.all();
        RuntimeException failure = all.isEmpty() ? new IllegalStateException("no database is available") : null;
        for (OutboxStore store : all) {
            try {
                if (store.finishHeld(branch, committed)) {
                    return;
                }
            } catch (DataAccessException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public List<PreparedBranch> inDoubt() {
        List<PreparedBranch> held = new ArrayList<>();
        for (OutboxStore store : stores.all()) {
            try {
                held.addAll(store.held());
            } catch (DataAccessException e) {
                LOG.debug("Could not list the held messages of a database", e);
            }
        }
        return held;
    }
}
