package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.verification.support.CoordinatorNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the operator's HTTP API for cluster membership. */
@SequentialApplicationTests
@Tag("slow")
class MembersApiTest {

    @TempDir
    Path directory = Path.of("");

    @Test
    void aNodeJoinsLeadsAndLeaves() throws IOException {
        List<CoordinatorNode> members = CoordinatorNode.cluster(List.of("n1"), directory);
        CoordinatorNode spare = CoordinatorNode.spare("n2", directory.resolve("n2"), members);
        String address = spare.raftAddress();
        try (RunningNode n1 = RunningNode.start(members.getFirst());
                RunningNode n2 = RunningNode.startUnready(spare)) {
            Queue<Command.OfOperator> actions = n1.operatorActions();
            assertThat(n2.get("/actuator/health/readiness").status()).isEqualTo(503);
            assertThat(n2.get("/actuator/health/readiness").response().body()).doesNotContain("no leader");
            assertThat(n2.get("/actuator/health/liveness").status()).isEqualTo(200);
            assertThat(n2.post("/v1/transactions", "{}").slug()).isEqualTo("unavailable");

            Response added = n1.put("/v1/cluster/members/n2", body(address, n2.base(), "standby"));
            assertThat(added.status()).as(added.response().body()).isEqualTo(200);
            assertThat(member(added, "n2").path("role").asString("")).isEqualTo("standby");
            assertThat(member(added, "n2").path("url").asString("")).isEqualTo(n2.base());
            n2.awaitReadiness(200);

            assertThat(n1.post("/v1/cluster/leader", "{\"node\":\"n2\"}").slug())
                    .isEqualTo("membership-conflict");
            Response promoted = n2.put("/v1/cluster/members/n2", body(address, n2.base(), "voter"));
            assertThat(promoted.status()).as(promoted.response().body()).isEqualTo(200);
            assertThat(n1.post("/v1/cluster/leader", "{\"node\":\"n2\"}").text("leader"))
                    .isEqualTo("n2");
            assertThat(n2.put("/v1/cluster/members/n2", body(members.getFirst().raftAddress(), n2.base(), "voter"))
                            .slug())
                    .isEqualTo("membership-conflict");

            // A leader that is requested to remove itself transfers leadership first.
            Response removed = n2.send("DELETE", "/v1/cluster/members/n2?reason=its%20disk%20is%20old", null);
            assertThat(removed.status()).as(removed.response().body()).isEqualTo(200);
            assertThat(member(removed, "n2").isMissingNode()).isTrue();
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> !n1.get("/actuator/info").response().body().contains("\"n2\""));
            assertThat(actions.stream().map(Command.RecordAction.class::cast))
                    .extracting(Command.RecordAction::action, Command.RecordAction::subject)
                    .containsSubsequence(
                            tuple("seat-standby", "n2"), tuple("hand-over", "n2"), tuple("seat-voter", "n2"))
                    .endsWith(tuple("remove-member", "n2"));
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(n1.get("/v1/actions")
                                    .json()
                                    .path("items")
                                    .valueStream()
                                    .map(item -> item.path("action").asString() + " "
                                            + item.path("result").asString()))
                            .containsExactly(
                                    "remove-member done",
                                    "seat-voter refused",
                                    "hand-over done",
                                    "seat-voter done",
                                    "hand-over refused",
                                    "seat-standby done"));
            assertThat(n1.get("/v1/actions?limit=1")
                            .json()
                            .path("items")
                            .path(0)
                            .path("reason")
                            .asString())
                    .isEqualTo("its disk is old");
            n2.awaitReadiness(503);
            assertThat(n2.get("/v1/cluster").json().path("members").findValuesAsString("node"))
                    .containsExactly("n1");
            assertThat(n1.send("DELETE", "/v1/cluster/members/n2", null).status())
                    .isEqualTo(404);
            assertThat(n1.put("/v1/cluster/members/n2", body(address, n2.base(), "voter"))
                            .slug())
                    .isEqualTo("membership-conflict");
            assertThat(n1.get("/v1/participants").response().body()).doesNotContain("concordat-");
        }
    }

    @Test
    void stoppedStandbyIsDownAndDoesNotCountForTheMajority() throws IOException {
        List<CoordinatorNode> members = CoordinatorNode.cluster(List.of("n1"), directory);
        CoordinatorNode spare = CoordinatorNode.spare("n2", directory.resolve("n2"), members);
        try (RunningNode n1 = RunningNode.start(members.getFirst())) {
            try (RunningNode n2 = RunningNode.startUnready(spare)) {
                n1.put("/v1/cluster/members/n2", body(spare.raftAddress(), n2.base(), "standby"));
                n2.awaitReadiness(200);
                // Longer than one round of queries, the first failure of which would mark it as down.
                await().during(Duration.ofMillis(1_500)).until(() -> isUp(n1, "n2") && isUp(n2, "n1"));
            }

            await().until(() -> !isUp(n1, "n2"));
            assertThat(n1.get("/v1/cluster").json().path("failureTolerance").asInt())
                    .isZero();
        }
    }

    private static boolean isUp(RunningNode observer, String node) {
        return member(observer.get("/v1/cluster"), node).path("up").asBoolean();
    }

    private static JsonNode member(Response view, String node) {
        for (JsonNode member : view.json().path("members")) {
            if (member.path("node").asString("").equals(node)) {
                return member;
            }
        }
        return view.json().path("members").path(99);
    }

    private static String body(String address, String url, String role) {
        return "{\"raftAddress\":\"" + address + "\",\"url\":\"" + url + "\",\"role\":\"" + role + "\"}";
    }
}
