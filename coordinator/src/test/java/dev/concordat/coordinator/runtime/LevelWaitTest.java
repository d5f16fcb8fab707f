package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests how long requests wait for a feature level. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Timeout(60)
class LevelWaitTest {

    private final RuntimeFixture fixture = new RuntimeFixture(CoordinatorState.empty());

    /** Its timeout exceeds that of the tests, so a request that waits for it fails its test. */
    private final LogAccess access = new LogAccess(fixture.log, fixture.proposer, Duration.ofHours(1));

    @Test
    void requestOutlastsAnElectionThatDelaysTheFloor() {
        CompletableFuture<Boolean> active = CompletableFuture.supplyAsync(
                () -> access.isLevelActive(FeatureLevels.FLOOR), Thread::startVirtualThread);
        await().until(() -> fixture.log.reads() > 0);
        await().pollDelay(Duration.ofSeconds(2)).until(() -> !active.isDone());

        announce("n1", FeatureLevels.FLOOR);
        access.apply(new Command.RaiseLevel(FeatureLevels.FLOOR, List.of("n1")));

        assertThat(active.join()).isTrue();
    }

    @Test
    void commandIsWrittenIfTheFloorArrivesAfterTheTimeoutOfItsFirstAttempt() {
        PendingCall<Reply> call =
                fixture.access.begin(new Command.Begin(fixture.id(), null, Duration.ofMinutes(1), null));
        await().pollDelay(RuntimeFixture.SHORT.multipliedBy(2)).until(() -> call.awaitFirstEntry() == null);

        announce("n1", FeatureLevels.FLOOR);
        access.apply(new Command.RaiseLevel(FeatureLevels.FLOOR, List.of("n1")));

        assertThat(call.await()).isInstanceOf(Reply.Accepted.class);
    }

    @Test
    void olderMemberIsReportedAfterABriefWait() {
        announce("n2", FeatureLevels.FLOOR - 1);

        assertThatThrownBy(() -> access.requireLevel(FeatureLevels.FLOOR))
                .isInstanceOf(LevelTooLowException.class)
                .hasMessageContaining("Upgrade n2");
    }

    @Test
    void levelAboveTheFloorIsRejectedAfterABriefWaitBecauseAMemberMayBeAbsent() {
        announce("n1", FeatureLevels.FLOOR + 1);
        access.apply(new Command.RaiseLevel(FeatureLevels.FLOOR, List.of("n1")));

        assertThat(access.isLevelActive(FeatureLevels.FLOOR + 1)).isFalse();
    }

    @Test
    void requestIsRejectedIfTheFloorIsNeverReached() {
        assertThatThrownBy(() -> fixture.access.requireLevel(FeatureLevels.FLOOR))
                .isInstanceOf(LevelTooLowException.class)
                .hasMessageContaining("The level rises as soon as the nodes have announced themselves");
    }

    private void announce(String node, int level) {
        access.apply(new Command.AnnounceNode(new ClusterNode(node, "http://" + node, level, "1.0")));
    }
}
