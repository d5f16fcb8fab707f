package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FailedCallCleanupTest {

    private static final LogTime NOW = new LogTime(1_800_000_000_000L);
    private static final TransactionId ID = TransactionId.of(NOW.millis(), new byte[TransactionId.RANDOM_BYTES]);
    private static final BranchSpec LISTED = branch("c1");
    private static final BranchSpec LEFT = branch("c2.1");
    private static final Command COMMIT =
            new Command.DecideCommit(ID, List.of(LISTED.withVote(Vote.PREPARED)), null, null, null, 0);

    private CoordinatorState state = CoordinatorState.empty();
    private final List<BranchSpec> aborted = new ArrayList<>();
    private final FailedCallCleanup cleanup = new FailedCallCleanup(() -> state, (id, branch) -> aborted.add(branch));

    @BeforeEach
    void begin() {
        apply(new Command.Begin(ID, null, Duration.ofMinutes(1), null, false, "hash"));
    }

    @Test
    void decisionAbortsEachBranchThatItDoesNotListOnce() {
        cleanup.add(ID, List.of(LISTED, LEFT));
        cleanup.add(ID, List.of(LEFT));
        apply(new Command.AbortIfExpired(ID));
        assertThat(aborted).isEmpty();

        apply(COMMIT);
        apply(COMMIT);

        assertThat(aborted).containsExactly(LEFT);
    }

    @Test
    void reportAfterTheDecisionAbortsOnlyUnlistedBranches() {
        apply(COMMIT);

        cleanup.add(ID, List.of(LISTED, LEFT));

        assertThat(aborted).containsExactly(LEFT);
    }

    @Test
    void unknownTransactionGetsNoOrder() {
        cleanup.add(ID, List.of(LEFT));

        cleanup.onApplied(List.of(), CoordinatorState.empty());

        assertThat(aborted).isEmpty();
    }

    private void apply(Command command) {
        state = Protocol.apply(state, command, NOW).state();
        cleanup.onApplied(List.of(), state);
    }

    private static BranchSpec branch(String id) {
        return new BranchSpec(new BranchId(id), new ParticipantName("stock"), null, null, "i-1", false);
    }
}
