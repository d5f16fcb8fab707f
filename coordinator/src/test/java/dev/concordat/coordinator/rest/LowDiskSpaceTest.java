package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.CoordinatorSettings;
import dev.concordat.participant.internal.coordinator.client.NodeSource;
import dev.concordat.participant.internal.coordinator.request.CommitReply;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.TransactionId;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what each kind of client receives from a lone node whose disk has less than the minimum free. */
@SequentialApplicationTests
@Tag("slow")
class LowDiskSpaceTest {

    private static final Duration BUDGET = Duration.ofSeconds(15);
    private static final String BRANCHES =
            "\"branches\":[{\"branch\":\"1\",\"participant\":\"bank\",\"vote\":\"prepared\"}]";

    @TempDir
    static Path directory;

    private static RunningNode node;

    @BeforeAll
    static void start() throws IOException {
        long minimum = 2 * Files.getFileStore(directory).getUsableSpace();
        node = RunningNode.startUnready(directory, "--concordat.disk.min-free=" + minimum + "B");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> node.post("/v1/transactions", "{}").text("detail").contains("no other node has enough"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Response postAs(String agent, String path, String body) {
        return node.send("POST", path, body, "Content-Type", "application/json", "User-Agent", agent);
    }

    private static List<String> problemsFor(String agent) {
        TransactionId id = node.newId();
        String batch = "{\"commits\":[{\"transaction\":\"" + id + "\"," + BRANCHES + "}]}";
        return List.of(
                postAs(agent, "/v1/sagas", "{}").text("type"),
                postAs(agent, "/v1/transactions/" + id + "/commit", "{" + BRANCHES + "}")
                        .text("type"),
                postAs(agent, "/v1/commits", batch)
                        .json()
                        .at("/answers/0/body/type")
                        .asString(""));
    }

    @Test
    void newWorkGetsItsOwnProblemType() {
        assertThat(problemsFor("curl")).containsOnly("/concordat/problems/low-disk-space");
    }

    @Test
    void starterOfThePreviousReleaseGetsATypeThatItKnows() {
        assertThat(problemsFor("concordat-starter")).containsOnly("/concordat/problems/unavailable");
    }

    @Test
    void startersCommitEndsUndecidedAndItsAbortIsLogged() {
        NodeSource nodes = NodeSource.of(List.of(URI.create(node.base())));
        CoordinatorClient client = new CoordinatorClient(
                new CoordinatorSettings(nodes, null, BUDGET, BUDGET, BUDGET, null, false), ObservationRegistry.NOOP);
        TransactionId id = node.newId();
        List<BranchRequest> branches = List.of(new BranchRequest("1", "bank", "prepared", null));

        assertThat(client.commit(id, branches, BUDGET, BUDGET, false, null))
                .isInstanceOfSatisfying(CommitReply.NothingDecided.class, reply -> {
                    assertThat(reply.reason()).isEqualTo("coordinator-unavailable");
                    assertThat(reply.detail()).contains("concordat.disk.min-free");
                });
        assertThat(client.abort(id, "no space", branches, BUDGET)).isInstanceOf(CommitReply.Aborted.class);
    }
}
