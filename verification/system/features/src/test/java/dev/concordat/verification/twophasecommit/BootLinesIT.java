package dev.concordat.verification.twophasecommit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.ColdStart;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.twophasecommit.lines.Case;
import dev.concordat.verification.twophasecommit.lines.CaseController;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the bookshop as one process on each {@link BootLine}. The processes call each other in a ring, so transactions
 * span Spring Boot 3 and 4 in both directions.
 */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BootLinesIT {

    private final SharedServers sharedServers = SharedServers.shared();
    private final RestClient http = RestClient.builder()
            .requestFactory(new SimpleClientHttpRequestFactory())
            .build();
    private final Map<BootLine, URI> urls = new EnumMap<>(BootLine.class);
    private final Map<BootLine, ShopDatabases> databases = new EnumMap<>(BootLine.class);
    private final Map<BootLine, JavaProcess> processes = new EnumMap<>(BootLine.class);
    private ProcessReaper leash;

    @BeforeAll
    void start() throws IOException {
        Path directory = Files.createTempDirectory("concordat-lines-");
        leash = ProcessReaper.start(directory);
        for (BootLine line : BootLine.values()) {
            String name = "shop" + line.version().replace(".", "");
            databases.put(line, new ShopDatabases(name, sharedServers::createDatabase));
            Map<String, String> settings = databases(line)
                    .settings(
                            sharedServers,
                            "server.port=" + url(line).getPort(),
                            "bookshop.branch=" + url(line.callee()),
                            "concordat.propagation.hosts=127.0.0.1",
                            "management.endpoint.health.show-details=always",
                            "spring.main.sources=" + CaseController.class.getName());
            processes.put(
                    line,
                    ServiceProcess.start(
                            name,
                            line.jar(directory.resolve(name)),
                            List.of(ColdStart.VERIFY_BYTECODE),
                            settings,
                            url(line),
                            leash));
        }
        processes.forEach((line, process) -> await(process.name() + " is ready; see " + process.log())
                .atMost(ServiceProcess.LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .failFast(process.name() + " exited; see " + process.log(), () -> !process.isAlive())
                .ignoreExceptionsInstanceOf(RestClientException.class)
                .until(() -> get(line, "/cases/state").startsWith("ACCEPTING_TRAFFIC " + line.version() + ".")));
    }

    @AfterAll
    void stop() {
        processes.values().forEach(JavaProcess::terminate);
        processes.values().forEach(process -> process.awaitExit(ServiceProcess.LIMIT));
        leash.close();
    }

    static Stream<Arguments> casesOnEachLine() {
        return Stream.of(BootLine.values())
                .flatMap(line -> Stream.of(Case.values()).map(work -> Arguments.of(line, work)));
    }

    @ParameterizedTest
    @MethodSource("casesOnEachLine")
    void isAllOrNothing(BootLine line, Case work) {
        String book = line + "-" + work;

        assertThat(run(line, work, book, "abort")).isEqualTo("aborted");
        assertThat(databases(line).traces(book)).isEmpty();
        assertThat(databases(line.callee()).traces(book)).isEmpty();

        assertThat(run(line, work, book, "commit")).isEqualTo("committed");
        assertThat(databases(line).traces(book)).isEqualTo(work.callerRows());
        assertThat(databases(line.callee()).traces(book)).isEqualTo(work.calleeRows());
    }

    @ParameterizedTest
    @EnumSource
    void listenersReceiveOnlyEventsOfCommittedTransactions(BootLine line) {
        run(line, Case.SEVERAL_DATABASES, "returned", "abort");
        run(line, Case.SEVERAL_DATABASES, "kept", "commit");

        await().atMost(ServiceProcess.LIMIT)
                .until(() -> get(line, "/cases/events").contains("kept"));
        assertThat(get(line, "/cases/events")).doesNotContain("returned");
    }

    @ParameterizedTest
    @EnumSource
    void reportsHealthThroughTheActuator(BootLine line) {
        JsonNode health = JsonMapper.shared().readTree(get(line, "/actuator/health/concordat"));

        assertThat(health.path("status").asString()).isEqualTo("UP");
        assertThat(health.path("details").has("delivery")).isTrue();
    }

    /** Returns the response once no branch is prepared any more. */
    private String run(BootLine line, Case work, String book, String ending) {
        String response = http.post()
                .uri(url(line) + "/cases/{name}/{book}/{ending}", work, book, ending)
                .retrieve()
                .body(String.class);
        await().atMost(ServiceProcess.LIMIT)
                .until(() -> sharedServers.prepared().isEmpty());
        return String.valueOf(response);
    }

    private String get(BootLine line, String path) {
        return String.valueOf(http.get().uri(url(line) + path).retrieve().body(String.class));
    }

    private URI url(BootLine line) {
        return urls.computeIfAbsent(line, any -> URI.create("http://127.0.0.1:" + Ports.free()));
    }

    private ShopDatabases databases(BootLine line) {
        return Objects.requireNonNull(databases.get(line));
    }
}
