package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.MembershipChange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests replacing permanently failed nodes under client load. {@code -Dconcordat.replacements=} sets the number of
 * replacements.
 */
@SequentialClusterTests
@Tag("slow")
class ReplacementTest {

    private static final int REPLACEMENTS = Integer.getInteger("concordat.replacements", 2);

    @TempDir
    Path directory = Path.of("");

    @Test
    void everyAcknowledgedAppendOutlivesTheNodes() {
        try (InProcessCluster cluster = new InProcessCluster(directory, 3, 200)) {
            cluster.startAll();
            cluster.leader();
            List<String> members = new ArrayList<>(cluster.nodes());
            AtomicReference<String> requested = new AtomicReference<>("n1");
            AppendLoad flow = AppendLoad.start(() -> cluster.log(requested.get()));
            try (flow) {
                for (int i = 0; i < REPLACEMENTS; i++) {
                    flow.awaitMore(30);
                    // The leader, then a follower, and so on.
                    String victim = i % 2 == 0 ? cluster.leader() : cluster.follower();
                    String next = "n" + (4 + i);
                    members.remove(victim);
                    requested.set(members.getFirst());
                    replace(cluster, victim, next, members.getFirst());
                    members.add(next);
                }
                flow.awaitMore(30);
            }
            for (String node : members) {
                Awaitility.await()
                        .atMost(InProcessCluster.TIMEOUT)
                        .untilAsserted(() -> assertThat(cluster.log(node)
                                        .applied()
                                        .table()
                                        .byId()
                                        .keySet())
                                .containsAll(flow.acknowledged()));
            }
            assertThat(cluster.halts).isEmpty();
            System.out.printf(
                    "%d replacements: %d appends acknowledged, %d ended otherwise%n",
                    REPLACEMENTS, flow.acknowledged().size(), flow.failures());
        }
    }

    private static void replace(InProcessCluster cluster, String victim, String next, String requested) {
        cluster.stop(victim);
        assertThat(done(() -> cluster.log(requested).membership().remove(victim, () -> {})))
                .isTrue();
        cluster.join(next);
        assertThat(done(() ->
                        cluster.log(requested).membership().addOrUpdate(cluster.memberSpec(next, true), () -> {})))
                .isTrue();
    }

    /** Makes the change and returns whether it is done. Like an operator, it repeats a change that did not finish. */
    private static boolean done(Supplier<MembershipChange> change) {
        for (int i = 0; i < 3; i++) {
            MembershipChange deadline = change.get();
            if (deadline instanceof MembershipChange.Done
                    || (i > 0 && deadline instanceof MembershipChange.NotMember)) {
                return true;
            }
            System.out.println("asked again after " + deadline);
        }
        return false;
    }
}
