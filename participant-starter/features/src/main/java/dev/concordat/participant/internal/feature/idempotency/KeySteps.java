package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.util.List;
import java.util.function.Predicate;

/** Runs and finishes the saga steps that store the results of idempotency keys. Thread-safe. */
final class KeySteps implements ParticipantResource {

    private static final String NAME = "sagakey";

    private final KeyDatabase database;

    KeySteps(KeyDatabase database) {
        this.database = database;
    }

    /** Enlists a step, and gives it its vote if {@code store} returns true. Otherwise the caller must abort the saga. */
    static boolean run(BranchScope scope, Predicate<BranchKey> store) {
        BranchId step = scope.branches().local().openIn(StepIds.tagOf(NAME));
        SagaContext.of(scope).orElseThrow().enlistStep(step, "idempotency key");
        boolean stored = store.test(scope.key(step));
        if (stored) {
            scope.branches().local().recordVote(step, Vote.PREPARED);
        }
        return stored;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public VoteOutcome vote(BranchKey step) {
        return VoteOutcome.refused("a step gets its vote from the initiator");
    }

    @Override
    public CommitOutcome commit(BranchKey step) {
        database.store().finishStep(step, true);
        return CommitOutcome.done();
    }

    @Override
    public RollbackOutcome rollback(BranchKey step) {
        database.store().finishStep(step, false);
        return RollbackOutcome.done();
    }

    /** The coordinators know every step, and send its order until it is acknowledged. */
    @Override
    public List<PreparedBranch> inDoubt() {
        return List.of();
    }
}
