package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.health.HeapMonitor;
import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.rest.RunningNode.Response;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.protocol.internal.TicketContext;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/** Walks the routes of a node that is low on memory. A new route fails the test until it is listed here. */
@SequentialApplicationTests
@Tag("slow")
class FullNodeTest {

    private static final String LRA = "/lra-coordinator";
    private static final String BRANCH = "{\"branch\":\"1\",\"participant\":\"hotel\",\"vote\":\"prepared\"}";
    private static final String BRANCHES = "{\"branches\":[" + BRANCH + "]}";
    private static final String LEASE = "{\"channel\":\"c1\"}";

    /** The routes that remove or replace state, or whose own table has a fixed limit. */
    private static final List<String> BOUNDED = List.of(
            "DELETE .*",
            "(POST|PUT) /v1/cluster/.*",
            "(POST|PUT) /v1/(cut|gate|poll|wait|order|undecided|heartbeats|listeners).*",
            "POST /v1/transactions/\\{id}/(retry|branches/\\{branch}/resolve)",
            "PUT " + LRA + "/\\{lra}/(renew|remove)");

    @AutoClose
    private final LraParticipantServer service;

    @AutoClose
    private final RunningNode node;

    private final Set<String> walked = new TreeSet<>();

    /** A heap whose threshold is 250. */
    static final class FakeHeap implements HeapMonitor.HeapProbe {

        private volatile long free = 1_000;

        @Override
        public long maxBytes() {
            return 1_000;
        }

        @Override
        public long freeBytes() {
            return free;
        }

        @Override
        public void collect() {}

        @Override
        public long nanos() {
            return System.nanoTime();
        }
    }

    FullNodeTest(@TempDir Path directory) throws IOException {
        service = new LraParticipantServer();
        node = RunningNode.start(
                directory, "--concordat.lra.enabled=true", "--spring.main.sources=" + FakeHeap.class.getName());
    }

    @Test
    void fullNodeRejectsEveryRequestThatStoresMoreAndFinishesItsWork() {
        Response begin = node.post("/v1/transactions", "{}");
        String begun = begin.text("transaction");
        String saga = node.post("/v1/sagas", "{}").text("transaction");
        String committing = "/v1/transactions/" + node.newId().value() + "/commit";
        assertThat(node.post(committing, BRANCHES).status()).isEqualTo(200);
        String lra = path(node.send("POST", LRA + "/start", null));
        String recovery = path(node.send("PUT", lra, service.links("a", "compensate", "complete")));

        setFreeHeap(200);
        rejectsNewWork(begun, saga);
        rejectsAReport(begun, TicketContext.parse(begin.text("context")).ticket());
        rejectsGrowthOfAnLra(lra, recovery);
        setFreeHeap(100);
        rejectsFinishingWorkThatStoresMore(begun, saga);

        assertThat(routes())
                .filteredOn(route -> BOUNDED.stream().noneMatch(route::matches))
                .containsExactlyInAnyOrderElementsOf(walked);
        assertThat(node.put("/v1/participants/hotel/instances/i1", LEASE).status())
                .isEqualTo(200);
        assertThat(node.post("/v1/transactions/" + begun + "/abort", "{}").status())
                .isEqualTo(200);
        assertThat(node.send("PUT", lra + "/cancel", null).response().body()).isEqualTo("Cancelled");
    }

    private void rejectsNewWork(String begun, String saga) {
        String id = node.newId().value();
        String lock = "{\"holder\":\"h\",\"ttl\":\"PT1M\"}";
        assertRejected("POST /v1/transactions", "{}");
        assertRejected("POST /v1/sagas", "{}");
        assertRejected("PUT /v1/sagas/{id}", "{}", id);
        assertRejected("POST /v1/sagas/{id}/resume", "{\"turn\":1,\"claim\":\"c1\",\"timeout\":\"PT1M\"}", saga);
        assertRejected("POST /v1/transactions/{id}/branches", BRANCH, saga);
        assertRejected("POST /v1/transactions/{id}/commit", BRANCHES, id);
        assertRejected("PUT /v1/transactions/{id}/locks", "{\"names\":[\"a\"]}", begun);
        assertRejected("PUT /v1/locks/{name}", lock, "a");
        assertRejected("PUT /v1/locks/{name}/{*rest}", lock, "a", "b");
        assertRejected("PUT /v1/lock?name=a", lock);
        assertThat(send(
                                "POST /v1/commits",
                                "{\"commits\":[{\"transaction\":\"" + id + "\"," + BRANCHES.substring(1) + "]}")
                        .response()
                        .body())
                .contains("503");
    }

    private void rejectsAReport(String begun, String ticket) {
        String field = "\"ticket\":\"" + ticket + "\"";
        assertThat(send("POST /v1/transactions/{id}/ticket", "{" + field + "}", begun)
                        .status())
                .isEqualTo(200);
        assertThat(send(
                                "POST /v1/transactions/{id}/uncounted",
                                "{" + field + ",\"call\":\"c1\",\"participant\":\"hotel\"}",
                                begun)
                        .status())
                .isEqualTo(204);
        assertRejected(
                "POST /v1/transactions/{id}/calls", "{" + field + ",\"call\":\"c1\",\"participant\":\"hotel\"}", begun);
    }

    private void rejectsGrowthOfAnLra(String lra, String recovery) {
        String id = lra.substring(LRA.length() + 1);
        String longer = service.links("a", "compensate", "status");
        assertRejected("POST " + LRA + "/start", "");
        assertRejected("POST " + LRA + "/start?ParentLRA=" + id, "");
        assertRejected("PUT " + LRA + "/{lra}", service.links("b", "compensate"), id);
        assertRejected("PUT " + LRA + "/{lra}", longer, id);
        assertRejected(
                "PUT " + LRA + "/recovery/{lra}/{participant}",
                longer,
                id,
                recovery.substring(recovery.lastIndexOf('/') + 1));
        for (String end :
                List.of("/{lra}/close", "/{lra}/cancel", "/nested/{lra}/complete", "/nested/{lra}/compensate")) {
            walked.add("PUT " + LRA + end);
            Response withData = node.send(
                    "PUT",
                    LRA + end.replace("{lra}", id),
                    null,
                    "Narayana-LRA-Participant-Link",
                    longer,
                    "Narayana-LRA-Participant-Data",
                    "more");
            assertThat(withData.status()).as(end).isEqualTo(503);
        }
    }

    private void rejectsFinishingWorkThatStoresMore(String begun, String saga) {
        String id = node.newId().value();
        assertRejected("POST /v1/transactions/{id}/abort", "{}", id);
        assertRejected("POST /v1/transactions/{id}/abort", BRANCHES, begun);
        assertRejected("POST /v1/transactions/{id}/commit", BRANCHES, saga);
        assertRejected("POST /v1/sagas/{id}/suspend", "{\"turn\":0," + BRANCHES.substring(1), saga);
        assertRejected(
                "POST /v1/sagas/{id}/cancel-turn", "{\"turn\":1,\"claim\":\"c1\"," + BRANCHES.substring(1), saga);
        assertRejected("PUT /v1/participants/{name}/instances/{instance}", LEASE, "idle", "i1");
        Response inquiry = send(
                "POST /v1/outcomes",
                "{\"inquiries\":[{\"transaction\":\"" + id + "\",\"branch\":\"1\",\"expired\":true}]}");
        assertThat(inquiry.response().body()).contains("pending");
    }

    private void assertRejected(String route, String body, String... variables) {
        assertThat(send(route, body, variables).status()).as(route).isEqualTo(503);
    }

    /** Sends a request that must store nothing. */
    private Response send(String route, String body, String... variables) {
        walked.add(route.replaceAll("\\?.*", ""));
        String[] request = route.split(" ", 2);
        String path = request[1];
        for (String variable : variables) {
            path = path.replaceFirst("\\{[^}]*}", variable);
        }
        List<Object> before = stored();
        Response response = node.send(
                request[0], path, body, "Content-Type", path.startsWith(LRA) ? "text/plain" : "application/json");
        assertThat(stored()).as(route).isEqualTo(before);
        return response;
    }

    private List<Object> stored() {
        CoordinatorState state = node.log().applied();
        return List.of(
                List.copyOf(state.table().byId().keySet()),
                state.documents(),
                state.directory().instances(),
                state.locks().held());
    }

    private Stream<String> routes() {
        return node
                .bean("requestMappingHandlerMapping", RequestMappingHandlerMapping.class)
                .getHandlerMethods()
                .keySet()
                .stream()
                .flatMap(mapping -> mapping.getMethodsCondition().getMethods().stream()
                        .filter(method -> method != RequestMethod.GET)
                        .flatMap(method -> mapping.getPatternValues().stream().map(path -> method + " " + path)));
    }

    private void setFreeHeap(long free) {
        node.bean("fullNodeTest.FakeHeap", FakeHeap.class).free = free;
        await().until(
                        () -> node.bean("nodeVitals", NodeVitals.class).heap(),
                        new NodeVitals.Heap(free, 250, true)::equals);
    }

    private static String path(Response response) {
        return URI.create(response.response().body()).getPath();
    }
}
