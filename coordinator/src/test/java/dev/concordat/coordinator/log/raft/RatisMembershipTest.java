package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.ClusterMembership;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.MembershipChange;
import dev.concordat.verification.support.ClosedPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests adding and removing nodes and changing their roles, in one process. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class RatisMembershipTest {

    @TempDir
    Path directory = Path.of("");

    private @Nullable InProcessCluster created;

    private InProcessCluster cluster(int size) {
        return cluster(size, 1_000_000);
    }

    private InProcessCluster cluster(int size, long snapshotEvery) {
        InProcessCluster cluster = new InProcessCluster(directory, size, snapshotEvery);
        created = cluster;
        cluster.startAll();
        cluster.leader();
        return cluster;
    }

    private InProcessCluster cluster() {
        return Objects.requireNonNull(created);
    }

    @AfterEach
    void stop() {
        if (created != null) {
            created.close();
        }
    }

    @SequentialInClass
    void nodeWaitingToBeAddedNeitherLeadsNorServes() {
        cluster(1);
        cluster().join("n2");

        assertThat(role("n2")).isEqualTo(LogStatus.RaftRole.JOINING);
        assertThat(cluster().log("n2").status().leader()).isNull();
        assertThat(AppendLoad.refused(cluster().log("n2"))).isTrue();
        assertThat(cluster().log("n2").status().term()).isZero();
    }

    @SequentialInClass
    void idleClusterAddsAnEmptyNodeByLogReplication() {
        cluster(1);
        AppendLoad.appendRange(cluster().log("n1"), 0, 20);
        cluster().join("n2");

        assertThat(member("n1").addOrUpdate(cluster().memberSpec("n2", true), () -> {}))
                .isEqualTo(new MembershipChange.Done(true));

        awaitTransactions("n2", 20);
        assertThat(voters("n1")).containsExactly("n1", "n2");
        assertThat(role("n2")).isEqualTo(LogStatus.RaftRole.FOLLOWER);
        assertThat(cluster().halts).isEmpty();
    }

    @SequentialInClass
    void idleClusterAddsAnEmptyNodeBySnapshot() {
        cluster(1);
        AppendLoad.appendRange(cluster().log("n1"), 0, 200);
        cluster().log("n1").takeSnapshot();
        cluster().join("n2");

        assertThat(member("n1").addOrUpdate(cluster().memberSpec("n2", true), () -> {}))
                .isEqualTo(new MembershipChange.Done(true));

        awaitTransactions("n2", 200);
        assertThat(cluster().halts).isEmpty();
    }

    @SequentialInClass
    void stoppingLeaderTransfersLeadership() {
        cluster(3);
        String leader = cluster().leader();

        cluster().log(leader).transferLeadershipBeforeStop();

        Awaitility.await().atMost(InProcessCluster.TIMEOUT).until(() -> role(leader) == LogStatus.RaftRole.FOLLOWER);
        assertThat(cluster().leader()).isNotEqualTo(leader);
    }

    @SequentialInClass
    void theSameChangeAgainChangesNothing() {
        cluster(1);
        cluster().join("n2");
        ClusterMembership.MemberSpec memberSpec = cluster().memberSpec("n2", true);

        assertThat(member("n1").addOrUpdate(memberSpec, () -> {})).isEqualTo(new MembershipChange.Done(true));
        assertThat(member("n1").addOrUpdate(memberSpec, () -> {})).isEqualTo(new MembershipChange.Done(false));
        assertThat(member("n2").addOrUpdate(memberSpec, () -> {})).isEqualTo(new MembershipChange.Done(false));
    }

    @SequentialInClass
    void aStandbyOutlivesTheLeaderAndIsPromoted() {
        cluster(3);
        cluster().join("n4");
        assertThat(member(cluster().follower()).addOrUpdate(cluster().memberSpec("n4", false), () -> {}))
                .isEqualTo(new MembershipChange.Done(true));
        Awaitility.await().atMost(InProcessCluster.TIMEOUT).until(() -> role("n4") == LogStatus.RaftRole.LISTENER);
        assertThat(voters("n1")).containsExactly("n1", "n2", "n3");

        String leader = cluster().leader();
        cluster().crash(leader);
        String next = cluster().leader();
        AppendLoad.appendRange(cluster().log(next), 0, 10);

        awaitTransactions("n4", 10);
        assertThat(role("n4")).isEqualTo(LogStatus.RaftRole.LISTENER);
        assertThat(member("n4").addOrUpdate(cluster().memberSpec("n4", true), () -> {}))
                .isEqualTo(new MembershipChange.Done(true));
        assertThat(voters(next)).hasSize(4).contains("n4");
        assertThat(cluster().halts).isEmpty();
    }

    @SequentialInClass
    void demotedVoterKeepsReplicatingWhenTheLeaderDies() {
        cluster(3);
        cluster().join("n4");
        member("n1").addOrUpdate(cluster().memberSpec("n4", true), () -> {});
        String leader = cluster().leader();
        assertThat(member(leader).transferLeadership("n1")).isInstanceOf(MembershipChange.Done.class);

        assertThat(member("n1").addOrUpdate(cluster().memberSpec("n4", false), () -> {}))
                .isEqualTo(new MembershipChange.Done(true));
        Awaitility.await().atMost(InProcessCluster.TIMEOUT).until(() -> role("n4") == LogStatus.RaftRole.LISTENER);
        cluster().crash("n1");

        String next = cluster().leader();
        assertThat(next).isNotEqualTo("n4");
        AppendLoad.appendRange(cluster().log(next), 0, 5);
        awaitTransactions("n4", 5);
        assertThat(cluster().halts).isEmpty();
    }

    @SequentialInClass
    void concurrentChangesAreSerializedOrOneIsRefused() {
        cluster(3);
        cluster().join("n4");
        cluster().join("n5");

        CompletableFuture<MembershipChange> first =
                later(() -> member("n1").addOrUpdate(cluster().memberSpec("n4", false), () -> {}));
        CompletableFuture<MembershipChange> second =
                later(() -> member("n2").addOrUpdate(cluster().memberSpec("n5", false), () -> {}));

        List<MembershipChange> ends = List.of(first.join(), second.join());
        assertThat(ends).anyMatch(deadline -> deadline instanceof MembershipChange.Done);
        assertThat(ends).allMatch(deadline -> !(deadline instanceof MembershipChange.Unfinished));
        int done = (int) ends.stream()
                .filter(deadline -> deadline instanceof MembershipChange.Done)
                .count();
        // A majority without n1 may have confirmed the second change.
        Awaitility.await()
                .atMost(InProcessCluster.TIMEOUT)
                .until(() -> members("n1").size() == 3 + done);
    }

    @SequentialInClass
    void aChangeWhileANodeCatchesUpIsRefused() throws InterruptedException {
        cluster(1);
        cluster().join("n3");
        // Nothing listens at n2's address, so the leader waits for it.
        ClusterMembership.MemberSpec unreachable = new ClusterMembership.MemberSpec("n2", ClosedPort.ADDRESS, true);
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<MembershipChange> first =
                later(() -> member("n1").addOrUpdate(unreachable, begun::countDown));
        assertThat(begun.await(InProcessCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();

        Awaitility.await()
                .atMost(Duration.ofSeconds(8))
                .untilAsserted(() -> assertThat(
                                member("n1").addOrUpdate(cluster().memberSpec("n3", true), () -> {}))
                        .isInstanceOfSatisfying(
                                MembershipChange.Refused.class,
                                refused -> assertThat(refused.reason())
                                        .contains("in progress", "waits for n2 to listen at " + ClosedPort.ADDRESS)));

        assertThat(first.join())
                .isInstanceOfSatisfying(
                        MembershipChange.Unfinished.class,
                        deadline -> assertThat(deadline.reason())
                                .contains(
                                        "n2 did not answer the leader at " + ClosedPort.ADDRESS,
                                        "wait until it listens"));
        assertThat(members("n1")).doesNotContain("n2");
    }

    @SequentialInClass
    void removedNodeReportsItsRemovalAndDisturbsNoMemberAfterARestart() {
        cluster(3);
        String gone = cluster().follower();
        assertThat(member(gone).remove(gone, () -> {})).isEqualTo(new MembershipChange.Done(true));
        String leader = cluster().leader();
        Awaitility.await().atMost(InProcessCluster.TIMEOUT).until(() -> role(gone) == LogStatus.RaftRole.REMOVED);
        // Longer than the watchdog tolerates a stalled log.
        Duration timeout = Duration.ofSeconds(StallDetector.CHECKS_UNTIL_STUCK + 2);
        Awaitility.await()
                .during(timeout)
                .atMost(timeout.multipliedBy(2))
                .until(() -> cluster().halts.isEmpty());
        assertThat(voters(leader)).hasSize(2).doesNotContain(gone);
        cluster().stop(gone);
        long term = cluster().log(leader).status().term();

        cluster().start(gone);

        Awaitility.await().atMost(InProcessCluster.TIMEOUT).until(() -> role(gone) == LogStatus.RaftRole.REMOVED);
        AppendLoad.appendRange(cluster().log(leader), 0, 10);
        assertThat(cluster().log(leader).status().term()).isEqualTo(term);
        assertThat(AppendLoad.refused(cluster().log(gone))).isTrue();
        assertThat(cluster().halts).isEmpty();
    }

    @SequentialInClass
    void nodeRemovedWhileDownDetectsItsRemovalOnRestart() {
        cluster(3);
        String gone = cluster().follower();
        cluster().stop(gone);
        String leader = cluster().leader();
        assertThat(member(leader).remove(gone, () -> {})).isEqualTo(new MembershipChange.Done(true));
        AppendLoad.appendRange(cluster().log(leader), 0, 10);
        long term = cluster().log(leader).status().term();

        cluster().start(gone);

        Awaitility.await().atMost(InProcessCluster.TIMEOUT).until(() -> role(gone) == LogStatus.RaftRole.REMOVED);
        assertThat(members(gone)).hasSize(2).doesNotContain(gone);
        assertThat(cluster().log(leader).status().term()).isEqualTo(term);
        assertThat(cluster().halts).isEmpty();
    }

    @SequentialInClass
    void removedLeaderTransfersLeadershipUnderLoad() {
        cluster(3);
        String leader = cluster().leader();
        String other = cluster().follower();

        try (AppendLoad flow = AppendLoad.start(() -> cluster().log(other))) {
            assertThat(member(leader).remove(leader, () -> {})).isEqualTo(new MembershipChange.Done(true));
            flow.awaitMore(50);
        }

        assertThat(voters(other)).hasSize(2).doesNotContain(leader);
        assertThat(cluster().halts).isEmpty();
    }

    @SequentialInClass
    void withoutAReachableMajorityNothingIsRemoved() {
        cluster(3);
        String dead = cluster().follower();
        cluster().stop(dead);
        String leader = cluster().leader();
        String alive = cluster().follower();

        // Immediately: the leader's recent contact with the dead node must not count.
        AtomicBoolean begun = new AtomicBoolean();
        assertThat(member(leader).remove(alive, () -> begun.set(true))).isInstanceOf(MembershipChange.Refused.class);
        assertThat(begun).isFalse();
        assertThat(voters(leader)).hasSize(3);
        assertThat(member(leader).remove(dead, () -> {})).isEqualTo(new MembershipChange.Done(true));
        assertThat(voters(leader)).hasSize(2);
    }

    @SequentialInClass
    void lastVoterCannotBeRemovedOrDemoted() {
        cluster(1);

        assertThat(member("n1").remove("n1", () -> {})).isInstanceOf(MembershipChange.Refused.class);
        assertThat(member("n1").addOrUpdate(cluster().memberSpec("n1", false), () -> {}))
                .isInstanceOf(MembershipChange.Refused.class);
    }

    @SequentialInClass
    void leadershipGoesToVotersOnly() {
        cluster(3);
        cluster().join("n4");
        member("n1").addOrUpdate(cluster().memberSpec("n4", false), () -> {});

        // A stalled machine can start an election between two steps, which moves the leadership without a transfer.
        Awaitility.await().atMost(InProcessCluster.TIMEOUT).untilAsserted(() -> {
            String leader = cluster().leader();
            String other = cluster().nodes().stream()
                    .filter(node -> !node.equals(leader))
                    .findFirst()
                    .orElseThrow();

            assertThat(member(other).transferLeadership(leader)).isEqualTo(new MembershipChange.Done(false));
            assertThat(member(leader).transferLeadership("n4")).isInstanceOf(MembershipChange.Refused.class);
            assertThat(member(leader).transferLeadership("n9")).isEqualTo(new MembershipChange.NotMember("n9"));
            assertThat(member(leader).transferLeadership(other)).isEqualTo(new MembershipChange.Done(true));
            assertThat(cluster().leader()).isEqualTo(other);
        });
    }

    @SequentialInClass
    void membersInTheLogOverrideTheConfiguredOnes() {
        cluster(3);
        cluster().join("n4");
        member("n1").addOrUpdate(cluster().memberSpec("n4", true), () -> {});
        String gone = cluster().follower();
        member("n1").remove(gone, () -> {});
        List<String> stands = members(cluster().leader());

        for (String node : stands) {
            cluster().stop(node);
        }
        stands.forEach(cluster()::start);

        AppendLoad.appendRange(cluster().log(cluster().leader()), 0, 5);
        for (String node : stands) {
            awaitTransactions(node, 5);
            assertThat(members(node)).isEqualTo(stands);
        }
        assertThat(cluster().halts).isEmpty();
    }

    /** Avoids the common pool: Ratis responds on it, and it has only one thread on two processors. */
    private static CompletableFuture<MembershipChange> later(Supplier<MembershipChange> change) {
        return CompletableFuture.supplyAsync(change, Thread::startVirtualThread);
    }

    private ClusterMembership member(String node) {
        return cluster().log(node).membership();
    }

    private LogStatus.RaftRole role(String node) {
        return cluster().log(node).status().role();
    }

    private List<String> members(String node) {
        return cluster().log(node).status().members().stream()
                .map(LogStatus.Member::node)
                .toList();
    }

    private List<String> voters(String node) {
        return cluster().log(node).status().members().stream()
                .filter(member -> member.role() != LogStatus.RaftRole.LISTENER)
                .map(LogStatus.Member::node)
                .toList();
    }

    private void awaitTransactions(String node, int count) {
        Awaitility.await()
                .atMost(InProcessCluster.TIMEOUT)
                .until(() -> cluster().log(node).applied().table().byId().size() == count);
    }
}
