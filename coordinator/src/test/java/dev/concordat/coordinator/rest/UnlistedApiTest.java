package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.CoordinatorNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the list of the branches that a commit has omitted, in a cluster. */
@SequentialApplicationTests
@Tag("slow")
class UnlistedApiTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void everyNodeListsOmittedBranchesAlsoAfterALeaderChange(@TempDir Path directory) {
        List<CoordinatorNode> members = CoordinatorNode.cluster(List.of("n1", "n2"), directory);
        try (RunningNode n1 = RunningNode.startUnready(members.get(0));
                RunningNode n2 = RunningNode.start(members.get(1))) {
            n1.awaitReadiness(200);
            RunningNode leader = n1.log().status().ready() ? n1 : n2;
            RunningNode follower = leader.equals(n1) ? n2 : n1;
            String id = leader.post("/v1/transactions", "{}").text("transaction");
            leader.post("/v1/transactions/" + id + "/commit", "{}");

            inquire(leader, id, "1");
            inquire(follower, id, "2");
            awaitBothBranches(List.of(leader, follower), id);

            String next = follower.log().status().node();
            assertThat(leader.post("/v1/cluster/leader", "{\"node\":\"" + next + "\"}")
                            .text("leader"))
                    .isEqualTo(next);
            awaitBothBranches(List.of(leader, follower), id);
        }
    }

    private static void inquire(RunningNode node, String id, String branch) {
        String body = "{\"inquiries\":[{\"transaction\":\"%s\",\"branch\":\"%s\",\"participant\":\"bank\"}]}"
                .formatted(id, branch);

        assertThat(node.post("/v1/outcomes", body).json().findValuesAsString("outcome"))
                .containsExactly("abort");
    }

    private static void awaitBothBranches(List<RunningNode> nodes, String id) {
        for (RunningNode node : nodes) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(node.get("/v1/transactions/" + id + "/unlisted")
                                    .json()
                                    .findValuesAsString("branch"))
                            .containsExactly("1", "2"));
        }
    }
}
