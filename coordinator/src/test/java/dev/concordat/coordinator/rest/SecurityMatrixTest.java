package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.rest.RunningNode.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests every role against every OpenAPI operation. */
@SequentialApplicationTests
class SecurityMatrixTest {

    /** The roles allowed for each OpenAPI operation: client, participant or viewer. An operator is always allowed. */
    private static final Map<String, String> ALLOWED = Map.ofEntries(
            Map.entry("begin", "c--"),
            Map.entry("beginSaga", "c--"),
            Map.entry("beginSagaWithId", "c--"),
            Map.entry("suspendSaga", "c--"),
            Map.entry("resumeSaga", "c--"),
            Map.entry("cancelTurn", "c--"),
            Map.entry("getSaga", "c-v"),
            Map.entry("listRunningSagas", "--v"),
            Map.entry("get", "c-v"),
            Map.entry("list", "--v"),
            Map.entry("enlist", "cp-"),
            Map.entry("checkTicket", "-p-"),
            Map.entry("reportUncounted", "-p-"),
            Map.entry("reportCall", "-p-"),
            Map.entry("commit", "c--"),
            Map.entry("commits", "c--"),
            Map.entry("abort", "c--"),
            Map.entry("acquireTransactionLocks", "cp-"),
            Map.entry("acquireLock", "cp-"),
            Map.entry("releaseLock", "cp-"),
            Map.entry("getLock", "cpv"),
            Map.entry("acquireLockByQuery", "cp-"),
            Map.entry("releaseLockByQuery", "cp-"),
            Map.entry("getLockByQuery", "cpv"),
            Map.entry("listLocks", "--v"),
            Map.entry("outcomes", "-p-"),
            Map.entry("undecided", "--v"),
            Map.entry("unlisted", "--v"),
            Map.entry("waits", "c-v"),
            Map.entry("recentActions", "--v"),
            Map.entry("reportOpen", "cp-"),
            Map.entry("reportHeartbeats", "cp-"),
            Map.entry("reportListeners", "cp-"),
            Map.entry("participants", "-pv"),
            Map.entry("poll", "-p-"),
            Map.entry("reportWaits", "-p-"),
            Map.entry("deadlocks", "--v"),
            Map.entry("reportCut", "-p-"),
            Map.entry("takeCut", "c--"),
            Map.entry("releaseCut", "c--"),
            Map.entry("closeGate", "c--"),
            Map.entry("openGate", "c--"),
            Map.entry("register", "-p-"),
            Map.entry("deregister", "-p-"),
            Map.entry("retry", "---"),
            Map.entry("resolve", "---"),
            Map.entry("cluster", "cpv"),
            Map.entry("backup", "---"),
            Map.entry("takeSnapshot", "---"),
            Map.entry("seatMember", "---"),
            Map.entry("removeMember", "---"),
            Map.entry("rewindTime", "---"),
            Map.entry("transferLeadership", "---"),
            Map.entry("getFinished", "c-v"),
            Map.entry("searchHistory", "c-v"),
            Map.entry("searchActions", "--v"));

    private static final String SHARED = "the-shared-token";

    /**
     * The kinds of caller. Each token is derived from the caller's name; a participant's name is {@code participant}.
     */
    enum TestPrincipal {
        CLIENT("c"),
        PARTICIPANT("p"),
        VIEWER("v"),
        OPERATOR("cpv-"),
        BOTH("cp");

        private final String roles;

        TestPrincipal(String roles) {
            this.roles = roles;
        }

        String principal() {
            return name().toLowerCase(Locale.ROOT);
        }

        String[] authHeaders() {
            return new String[] {
                "Authorization", "Bearer token-of-" + principal() + "-1234", "Content-Type", "application/json"
            };
        }

        boolean may(String operation) {
            return ALLOWED.getOrDefault(operation, "").chars().anyMatch(role -> roles.indexOf(role) >= 0);
        }
    }

    record Call(String operation, String method, String path) {

        String target(TestPrincipal principal) {
            return path.replace("{id}", node.newId().value())
                    .replace("{name}", principal.principal())
                    .replace("{branch}", "1")
                    .replace("{instance}", "i1")
                    .replace("{cut}", "c1")
                    .replace("{gate}", "g1")
                    .replace("{node}", "n9");
        }
    }

    @TempDir
    static Path directory;

    private static RunningNode node;
    private static List<Call> calls;

    @BeforeAll
    static void start() throws IOException {
        Path tokens = directory.resolve("tokens");
        Files.writeString(tokens, """
                client       client              token-of-client-1234
                participant  participant         token-of-participant-1234
                viewer       viewer              token-of-viewer-1234
                operator     operator            token-of-operator-1234
                both         client,participant  token-of-both-1234
                other        client,participant  token-of-other-1234
                """);
        node = RunningNode.start(
                directory.resolve("data"),
                "--concordat.security.token-file=" + tokens,
                "--concordat.security.token=" + SHARED);
        calls = described();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static List<Call> described() {
        List<Call> found = new ArrayList<>();
        JsonNode paths = node.get("/v3/api-docs").json().path("paths");
        paths.properties()
                .forEach(path -> path.getValue()
                        .properties()
                        .forEach(method -> found.add(new Call(
                                method.getValue().path("operationId").asString(""),
                                method.getKey().toUpperCase(Locale.ROOT),
                                path.getKey()))));
        return found;
    }

    @Test
    void everyCallHasARow() {
        assertThat(calls).extracting(Call::operation).containsExactlyInAnyOrderElementsOf(ALLOWED.keySet());
    }

    @ParameterizedTest
    @EnumSource
    void roleDeterminesAccess(TestPrincipal principal) {
        Map<String, String> wrong = new TreeMap<>();
        for (Call call : calls) {
            Response response = node.send(call.method(), call.target(principal), null, principal.authHeaders());
            boolean refused = response.status() == 403 && response.slug().equals("forbidden");
            if (refused == principal.may(call.operation()) || response.status() == 401) {
                wrong.put(
                        call.operation(),
                        response.status() + " " + response.response().body());
            }
        }
        assertThat(wrong).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "Bearer wrong",
                "Bearer token-of-operator-123",
                "Bearer token-of-operator-12345",
                "Basic token-of-operator-1234",
                "token-of-operator-1234"
            })
    void rejectsMissingOrUnknownCredentials(String authorization) {
        String[] headers = authorization.isEmpty() ? new String[0] : new String[] {"Authorization", authorization};
        List<Call> all = new ArrayList<>(calls);
        all.add(new Call("", "GET", "/v1/nothing"));
        all.add(new Call("", "GET", "/%761/transactions"));
        all.add(new Call("", "GET", "//v1/transactions"));
        all.add(new Call("", "GET", "/console/live"));
        for (Call call : all) {
            Response response = node.send(call.method(), call.target(TestPrincipal.CLIENT), null, headers);
            assertThat(response.status()).as(call.toString()).isEqualTo(401);
            assertThat(response.slug()).isEqualTo("unauthenticated");
            assertThat(response.response().headers().firstValue("WWW-Authenticate"))
                    .isPresent();
        }
    }

    @Test
    void sharedTokenAllowsEveryNonOperatorCall() {
        for (Call call : calls) {
            Response response = node.send(
                    call.method(),
                    call.target(TestPrincipal.CLIENT),
                    null,
                    "Authorization",
                    "Bearer " + SHARED,
                    "Content-Type",
                    "application/json");
            boolean forOperators = "---".equals(ALLOWED.get(call.operation()));
            assertThat(response.status() == 403).as(call.toString()).isEqualTo(forOperators);
        }
    }

    /** Some URL parser reads each of these as the snapshot endpoint, which a client may not call. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/cluster/snapshots/",
                "/v1/cluster/snapshots;a=b",
                "/v1;a=b/cluster/snapshots",
                "/v1//cluster/snapshots",
                "/V1/cluster/snapshots",
                "/v1/cluster/%73napshots",
                "/v1/cluster/snapshots.json",
                "/v1/x/../cluster/snapshots",
                "/actuator/../v1/cluster/snapshots",
                "/actuator/..;/v1/cluster/snapshots",
                "/actuator/%2e%2e/v1/cluster/snapshots",
                "/console/..;a=b/v1/cluster/snapshots",
                "/console/%2e%2e%2fv1/cluster/snapshots",
                "/console%2f..%2fv1/cluster/snapshots"
            })
    void noSpellingOfAUrlBypassesAuthorization(String path) {
        assertThat(node.send("POST", path, null).status()).isBetween(400, 405);
        assertThat(node.send("POST", path, null, TestPrincipal.CLIENT.authHeaders())
                        .status())
                .isBetween(400, 405);
    }

    @Test
    void clientRoleCannotViewTheConsole() {
        assertThat(node.get("/console/live", TestPrincipal.CLIENT.authHeaders()).slug())
                .isEqualTo("forbidden");
    }

    @Test
    void probesAndScrapersNeedNoToken() {
        assertThat(node.get("/actuator/health").status()).isEqualTo(200);
        assertThat(node.get("/actuator/health/liveness").status()).isEqualTo(200);
        assertThat(node.get("/actuator/prometheus").response().body()).contains("concordat_log_leader 1.0");
    }

    @Test
    void otherManagementEndpointsAreClosed() {
        for (String endpoint : List.of("env", "beans", "heapdump", "loggers", "threaddump", "shutdown")) {
            assertThat(node.get("/actuator/" + endpoint).status()).isEqualTo(404);
        }
    }
}
