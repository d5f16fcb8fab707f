package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.cli.Shell;
import dev.concordat.verification.support.ClosedPort;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the operator's commands against two running clusters. */
@Tag("slow")
class SeveralClustersShellTest {

    @TempDir
    static Path directory;

    private static RunningNode a;
    private static RunningNode b;
    private static List<String> newestFirst;

    private record CommandResult(int code, String out, String err) {

        JsonNode json() {
            return JsonMapper.shared().readTree(out);
        }
    }

    /** Aborts four transactions of ten seconds ago, alternately at b and a. */
    @BeforeAll
    static void start() {
        a = RunningNode.start(directory.resolve("a"), "--concordat.cluster-id=a", RunningNode.OLD_LOG);
        b = RunningNode.start(directory.resolve("b"), "--concordat.cluster-id=b", RunningNode.OLD_LOG);
        long then = System.currentTimeMillis() - 10_000;
        newestFirst =
                IntStream.range(0, 4).mapToObj(i -> a.idAt(then - i).value()).toList();
        for (int i = 0; i < newestFirst.size(); i++) {
            (i % 2 == 0 ? b : a).post("/v1/transactions/" + newestFirst.get(i) + "/abort", "{}");
        }
    }

    @AfterAll
    static void stop() {
        a.close();
        b.close();
    }

    private static CommandResult run(String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = Shell.run(
                List.of(words),
                Map.of(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return new CommandResult(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private static String both() {
        return "--coordinator=" + a.base() + "," + b.base();
    }

    @Test
    void statusGroupsTheNodesByTheClusterThatTheyReport() {
        CommandResult status = run("status", both());

        assertThat(status.out()).contains("cluster a: n1 leads", "cluster b: n1 leads");
        assertThat(status.code()).isZero();
    }

    @Test
    void statusReportsAClusterThatIsDownAlongsideTheOthers() {
        CommandResult status = run("status", "--json", both(), "--coordinator=c=" + ClosedPort.URL);

        assertThat(status.json()
                        .path("clusters")
                        .valueStream()
                        .map(cluster -> cluster.path("cluster").asString() + " " + cluster.has("error")))
                .containsExactly("a false", "b false", "c true");
        assertThat(status.code()).isEqualTo(3);
    }

    @Test
    void listPagesThroughAllClustersInOneOrder() {
        JsonNode first =
                run("list", "--json", "--status=aborted", "--limit=3", both()).json();
        JsonNode second = run(
                        "list",
                        "--json",
                        "--status=aborted",
                        "--limit=3",
                        "--after=" + first.path("next").asString(),
                        both())
                .json();

        assertThat(Stream.of(first, second)
                        .flatMap(page -> page.path("items").valueStream())
                        .map(item -> item.path("transaction").asString()))
                .containsExactlyElementsOf(newestFirst);
        assertThat(second.has("next")).isFalse();
        assertThat(run("list", both()).out()).containsPattern(newestFirst.getFirst() + " +b +aborted");
    }

    @Test
    void showFindsTheClusterOfATransaction() {
        assertThat(run("show", newestFirst.getFirst(), "--json", both())
                        .json()
                        .path("cluster")
                        .asString())
                .isEqualTo("b");
        assertThat(run("show", a.newId().value(), both()).err()).contains("No coordinator knows");
    }

    @Test
    void abortRefusesToChooseACluster() {
        String id = a.newId().value();

        assertThat(run("abort", id, "--reason=test", both()).err()).contains("works on one cluster");
        assertThat(List.of(a, b))
                .allMatch(node -> node.get("/v1/transactions/" + id).status() == 404);
    }

    @Test
    void nodeUnderTheIdOfAnotherClusterIsRejected() {
        assertThat(run("status", "--coordinator=a=" + b.base()).err()).contains("belongs to cluster b, not to a");
    }

    @Test
    void clusterIsDrainedWhenNothingIsUnfinishedOrRecent() {
        String active =
                a.post("/v1/transactions", "{}").json().path("transaction").asString();

        CommandResult unfinished = run("drained", "--quiet=0s", "--coordinator=" + a.base());

        assertThat(unfinished.out()).contains("Cluster a is not drained", active);
        assertThat(unfinished.code()).isEqualTo(4);
        assertThat(run("drained", "--quiet=1h", "--coordinator=" + b.base()).out())
                .contains("clusters.b.draining=true");
        assertThat(run("drained", "--quiet=0s", "--coordinator=" + b.base()).code())
                .isZero();
    }

    @Test
    void clusterWithATimedLockIsNotDrained() {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> a.put("/v1/locks/nightly", "{\"holder\":\"job\",\"ttl\":\"10m\"}")
                        .json()
                        .has("token"));

        assertThat(run("drained", "--quiet=0s", "--coordinator=" + a.base()).out())
                .contains("is not drained", "'nightly'");
    }
}
