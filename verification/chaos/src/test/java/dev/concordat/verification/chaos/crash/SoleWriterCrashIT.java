package dev.concordat.verification.chaos.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.stack.Commands;
import dev.concordat.verification.stack.Leftovers;
import dev.concordat.verification.stack.Site;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.ColdStart;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LauncherJar;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * The crash matrix of one-phase commits and of commits whose orders are delayed. There is one coordinator, so that a
 * resent commit cannot connect, which must not be taken for an abort. {@code crash.points} selects points.
 */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("crash")
class SoleWriterCrashIT {

    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Http http = new Http(LIMIT);
    private final Path directory = Files.createTempDirectory("concordat-crash-");
    private final ProcessReaper reaper = ProcessReaper.start(directory);
    private final CrashTrigger trigger = new CrashTrigger(directory.resolve("trigger"));
    private final Stack stack;
    private final JavaProcess node;
    private final JavaProcess onePhase;
    private final JavaProcess twoPhase;
    private final JdbcTemplate jdbc;

    SoleWriterCrashIT() throws IOException {
        List<String> agent = Agent.in(
                        directory,
                        Stream.of(SoleWriterPoint.values())
                                .map(SoleWriterPoint::rule)
                                .toList())
                .prefix(trigger.directory());
        Path logs = Files.createTempDirectory(
                Files.createDirectories(Path.of("target/crash-logs").toAbsolutePath()), "sole-writer-");
        Path repository =
                Path.of(System.getProperty("crash.repository", "../..")).toAbsolutePath();
        stack = Stack.prepare(new StackPlan(
                repository,
                logs,
                StackPorts.free(1),
                Map.of(),
                Map.of(Commands.node(0), new Site("127.0.0.1", agent))));
        node = stack.coordinators().getFirst();
        Database database = stack.bankDatabase(0);
        jdbc = new JdbcTemplate(new DriverManagerDataSource(database.url(), database.user(), database.password()));
        jdbc.execute("create table marks (mark text)");
        onePhase = writer("one-phase", true, agent);
        twoPhase = writer("two-phase", false, agent);
    }

    private JavaProcess writer(String name, boolean onePhaseCommit, List<String> agent) throws IOException {
        Database database = stack.bankDatabase(0);
        int port = Ports.free();
        List<String> arguments = List.of(
                "--server.port=" + port,
                "--spring.application.name=" + name,
                "--spring.datasource.url=" + database.url(),
                "--spring.datasource.username=" + database.user(),
                "--spring.datasource.password=" + database.password(),
                "--concordat.propagation.secrets=a-secret-that-only-these-tests-use",
                "--concordat.coordinator.urls=" + node.url(),
                "--concordat.one-phase-commit=" + onePhaseCommit);
        return new JavaProcess(
                new JavaProcess.Command(
                        name,
                        agent,
                        LauncherJar.write(directory.resolve(name + ".jar"), SoleWriterService.class),
                        Stream.concat(UnpackedJar.SMALL_JVM_OPTIONS.stream(), ColdStart.JVM_OPTIONS.stream())
                                .toList(),
                        arguments,
                        URI.create("http://127.0.0.1:" + port)),
                stack.logs().resolve(name + ".log"),
                reaper);
    }

    static Stream<Arguments> rows() {
        return Stream.of(FailureMode.THROW, FailureMode.KILL)
                .flatMap(mode -> Stream.of(SoleWriterPoint.values())
                        .filter(point -> point.name().matches(System.getProperty("crash.points", ".*")))
                        .map(point -> Arguments.of(mode, point)));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("rows")
    void callerAndDatabaseAgreeAfterAFailure(FailureMode mode, SoleWriterPoint point) {
        JavaProcess service = point.isOnePhase() ? onePhase : twoPhase;
        recover(service);
        trigger.arm(point.name(), mode.action());
        // A request that meets another one at the coordinator takes a different path, so it may miss the point.
        Call call = await().atMost(LIMIT).until(() -> call(service), ignored -> trigger.wasReached());
        if (mode == FailureMode.KILL) {
            (point.isInCoordinator() ? node : service).awaitExit(LIMIT);
        }
        recover(service);

        Integer rows = jdbc.queryForObject("select count(*) from marks where mark = ?", Integer.class, call.mark());
        assertThat(rows).isIn(point.isAfterDecision() ? List.of(2) : List.of(0, 2));
        assertThat(call.outcome()).matches(Objects.equals(rows, 2) ? "committed|unknown" : "(?s)aborted.*|unknown");
    }

    private record Call(String mark, String outcome) {}

    private Call call(JavaProcess service) throws InterruptedException {
        String mark = UUID.randomUUID().toString();
        Call call = new Call(mark, send("POST", service.url().resolve("/write?" + mark)));
        await().atMost(LIMIT).until(() -> trigger.wasReached() || isIdle());
        return call;
    }

    private String send(String method, URI url) throws InterruptedException {
        try {
            return http.send(method, url).body();
        } catch (IOException died) {
            return "unknown";
        }
    }

    /** Restarts what has died, and waits until nothing is open, prepared or unacknowledged. */
    private void recover(JavaProcess service) {
        trigger.disarm();
        Stream.of(node, service).filter(process -> !process.isAlive()).forEach(JavaProcess::start);
        node.awaitReady();
        service.awaitReady();
        await().atMost(LIMIT).until(this::isIdle);
    }

    private boolean isIdle() throws InterruptedException {
        URI unfinished = node.url().resolve("/v1/transactions?status=committing");
        return send("GET", unfinished).contains("\"items\":[]")
                && new Leftovers(List.of(stack.postgres().admin()), List.of())
                        .find()
                        .isEmpty();
    }

    @AfterAll
    void stop() {
        Stream.of(onePhase, twoPhase).filter(JavaProcess::isAlive).forEach(JavaProcess::kill);
        stack.close();
        reaper.close();
    }
}
