package dev.concordat.coordinator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.FakeLog;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.runtime.AdmissionLimiter;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.CompletionWatch;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.runtime.GroupCommit;
import dev.concordat.coordinator.runtime.LogAccess;
import dev.concordat.coordinator.runtime.TransactionAdmission;
import dev.concordat.coordinator.runtime.UnavailableException;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.coordinator.transaction.CoordinatorState;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a node whose announcement fails pauses before it retries. */
class NodeAnnouncerTest {

    private final AtomicInteger requested = new AtomicInteger();
    private final ReplicatedLog unavailable = (ReplicatedLog) Proxy.newProxyInstance(
            ReplicatedLog.class.getClassLoader(), new Class<?>[] {ReplicatedLog.class}, (self, method, arguments) -> {
                if (method.getName().equals("applied")) {
                    return CoordinatorState.empty();
                }
                requested.incrementAndGet();
                throw new UnavailableException("no leader", null);
            });

    private final NodeAnnouncer start = start();

    private NodeAnnouncer start() {
        InstantSource clock = InstantSource.system();
        FakeLog log = new FakeLog(clock, new AppliedFeed());
        GroupCommit submission = new GroupCommit(log, Runnable::run, () -> false);
        Coordinator coordinator = new Coordinator(
                new LogAccess(log, submission, Duration.ofSeconds(1)),
                submission,
                (transaction, branches, timeout, trace) -> {
                    throw new AssertionError("nobody votes");
                },
                new CompletionWatch(log::applied, () -> false),
                clock,
                new TransactionAdmission(100, new NodeVitals(), new AdmissionLimiter()));
        return new NodeAnnouncer(
                new NodeAddress("n1", null, "localhost", false),
                unavailable,
                new NodeUrls(coordinator),
                new LogStartRecorder(coordinator, clock, null),
                new FeatureLevelUpgrader(unavailable, coordinator));
    }

    @AfterEach
    void clearInterrupt() {
        Thread.interrupted();
    }

    @Test
    void pausesAfterAFailedRound() {
        // A loop that pauses detects the interrupt; one that retries immediately does not.
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> start.announceOnce(new ClusterNode("n1", "http://localhost:8700", 1, "test")))
                .isInstanceOf(InterruptedException.class);

        assertThat(requested).hasValue(1);
    }
}
