package dev.concordat.participant.internal.recovery.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.client.ParticipantBacklog;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShutdownDrainTest {

    private static final Duration LONG = Duration.ofMinutes(1);

    private final List<PreparedBranch> prepared = new ArrayList<>();
    private final Deque<ParticipantBacklog> backlogs = new ArrayDeque<>();

    private final ShutdownDrain drain = new ShutdownDrain(
            () -> prepared.stream().map(PreparedBranch::branch).toList(),
            () -> Optional.ofNullable(backlogs.poll()),
            List.of("i-1"));

    private void prepare() {
        prepared.add(new PreparedBranch(
                new BranchKey(TransactionId.parse("01M7Z7XPR86ETKJ6S7PJAK3ES7"), new BranchId("1")),
                Duration.ZERO,
                LONG));
    }

    private void report(int branches, String... instances) {
        backlogs.add(new ParticipantBacklog(branches, Set.of(instances)));
    }

    @Test
    void theOnlyInstanceWaitsUntilItsOrdersAreConfirmed() throws InterruptedException {
        report(2, "i-1");
        report(0, "i-1");
        report(0, "i-1");

        drain.run(LONG);

        assertThat(backlogs).hasSize(1);
    }

    @Test
    void confirmationsAreLeftToAnotherInstance() throws InterruptedException {
        report(2, "i-1", "i-2");
        report(2, "i-1", "i-2");

        drain.run(LONG);

        assertThat(backlogs).hasSize(1);
    }

    @Test
    void keepsWaitingWhileNoCoordinatorResponds() throws InterruptedException {
        prepare();
        List<BranchKey> waiting = List.of(prepared.get(0).branch());
        Deque<List<BranchKey>> scans = new ArrayDeque<>(List.of(waiting, waiting, List.of()));
        ShutdownDrain finishing = new ShutdownDrain(scans::remove, Optional::empty, List.of("i-1"));

        assertThat(finishing.run(LONG)).isTrue();
    }

    @Test
    void anUndecidedBranchStaysPreparedWhenTheLimitPasses() throws InterruptedException {
        prepare();
        report(0, "i-1");
        report(0, "i-1");

        drain.run(Duration.ZERO);

        assertThat(prepared).hasSize(1);
        assertThat(backlogs).hasSize(1);
    }
}
