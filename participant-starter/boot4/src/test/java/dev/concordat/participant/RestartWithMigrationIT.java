package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.testapp.NotesApplication;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.ColdStart;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.io.ClassPathResource;

/**
 * Tests the restart of a service that was killed with a prepared branch and that changes its schema at startup. The
 * change waits for the branch's locks, and this service may be the only one that can finish the branch. A lock timeout
 * fails a startup that would otherwise hang.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("campaign")
@Tag("randomized")
class RestartWithMigrationIT {

    /** How long the coordinators do not respond; kept shorter than a real outage to keep the build fast. */
    private static final Duration DOWNTIME =
            Duration.ofSeconds(Math.min(2L * Integer.getInteger("test.factor", 1), 30));

    private static final String TRANSACTION = TransactionId.of(1_700_000_000_000L, new byte[TransactionId.RANDOM_BYTES])
            .value();
    private static final String HELD = "concordat:concordat:" + TRANSACTION + ":1:bank:3600000";
    private static final String INIT =
            "spring.datasource.hikari.connection-init-sql=set lock_timeout = '" + (DOWNTIME.toSeconds() + 20) + "s'";

    private static final int SIGTERM = 128 + 15;

    private static final String INDEX = "select count(*) from pg_indexes where indexname = 'card_text'";
    private static final String COLUMN =
            "select count(*) from information_schema.columns" + " where table_name = 'letter' and column_name = 'text'";

    private final StubCoordinator coordinator = new StubCoordinator();
    private final AtomicLong firstInquiryAt = new AtomicLong();
    private final Database database = PostgresServer.shared().createDatabase();

    /** The ways to change a schema at startup. */
    enum SchemaChange {
        SCRIPT(
                INDEX,
                "spring.sql.init.mode=always",
                "spring.sql.init.schema-locations=classpath:coming-back/schema.sql"),
        FLYWAY(
                INDEX,
                "spring.flyway.enabled=true",
                "spring.flyway.locations=classpath:coming-back/flyway",
                "spring.flyway.baseline-on-migrate=true",
                "spring.flyway.baseline-version=0"),
        LIQUIBASE(
                INDEX,
                "spring.liquibase.enabled=true",
                "spring.liquibase.change-log=classpath:coming-back/changelog.sql"),
        HIBERNATE(COLUMN, "spring.jpa.hibernate.ddl-auto=update");

        private final String evidence;
        private final String properties;

        SchemaChange(String evidence, String... properties) {
            this.evidence = evidence;
            this.properties = String.join(" ", properties);
        }
    }

    @AfterEach
    void stop() {
        coordinator.close();
    }

    /** Leaves a prepared branch, as the service's previous process would have. */
    private void leavePreparedBranch() throws Exception {
        execute(new ClassPathResource("db/participant/V1__concordat_fence.sql")
                .getContentAsString(java.nio.charset.StandardCharsets.UTF_8));
        execute("create table card (id bigint generated always as identity primary key, text text)");
        // Without the column that Hibernate will add.
        execute("create table letter (id bigint primary key)");
        execute("begin; insert into concordat_fence values ('" + TRANSACTION + "', '1', 'bank', 'work', 'concordat');"
                + " insert into card (text) values ('held'); insert into letter values (1);"
                + " prepare transaction '" + HELD + "'");
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Responds to inquiries only once {@code downtime} has passed since the first one. */
    private StubCoordinator.Response respond(StubCoordinator.Request request, Duration downtime, String outcome) {
        if (request.path().endsWith("/outcomes")) {
            firstInquiryAt.compareAndSet(0, System.nanoTime());
            if (System.nanoTime() - firstInquiryAt.get() < downtime.toNanos()) {
                return StubCoordinator.proxying(request);
            }
        }
        return StubCoordinator.answering(request, outcome);
    }

    private RunningNotes start(SchemaChange schemaChange, String... more) {
        return RunningNotes.start(
                database,
                "bank",
                coordinator,
                Stream.of(
                                Stream.of(schemaChange.properties.split(" ")),
                                Stream.of(INIT, "concordat.recovery.interval=50ms"),
                                Stream.of(more))
                        .flatMap(all -> all)
                        .toArray(String[]::new));
    }

    static Stream<Arguments> changesAndDecisions() {
        return Stream.of(SchemaChange.values())
                .flatMap(schemaChange ->
                        Stream.of(Arguments.of(schemaChange, "commit"), Arguments.of(schemaChange, "abort")));
    }

    @ParameterizedTest
    @MethodSource("changesAndDecisions")
    void decisionFinishesTheBranchWhileTheSchemaChangeWaits(
            SchemaChange schemaChange, String decision, CapturedOutput output) throws Exception {
        leavePreparedBranch();
        coordinator.respondWith(request -> respond(request, DOWNTIME, decision));

        try (RunningNotes bank = start(schemaChange, "concordat.recovery.start-wait=600ms")) {
            assertThat(bank.prepared()).isEmpty();
            assertThat(bank.query("select count(*) from card")).containsExactly(decision.equals("commit") ? "1" : "0");
            assertThat(bank.query(schemaChange.evidence)).containsExactly("1");
            assertThat(bank.fence()).containsExactly(decision.equals("commit") ? "1 work" : "1 tombstone");
        }
        assertThat(output)
                .containsOnlyOnce("Startup is waiting for the outcome")
                .containsPattern("transaction=" + TRANSACTION
                        + ", branch=1, preparedAt=\\S+, tables=\\[card, concordat_fence, letter\\]")
                .contains("Startup continues with branches still in doubt");
    }

    @Test
    void existingDecisionFinishesTheBranchBeforeTheSchemaChange(CapturedOutput output) throws Exception {
        leavePreparedBranch();
        coordinator.respondWith(request -> respond(request, Duration.ZERO, "commit"));

        try (RunningNotes bank = start(SchemaChange.SCRIPT)) {
            assertThat(bank.prepared()).isEmpty();
        }
        assertThat(output).doesNotContain("Startup continues");
    }

    /**
     * Uses a separate process, because a context that is blocked in a schema script cannot be closed, and a JVM shuts
     * down only once.
     */
    @Test
    void blockedStartupLogsTheBlockingBranchOnASignal() throws Exception {
        leavePreparedBranch();
        coordinator.respondWith(request -> respond(request, Duration.ZERO, "pending"));
        Path log = Files.createTempFile("coming-back", ".log");
        List<String> command = ColdStart.java(
                "-Xmx256m",
                "-cp",
                System.getProperty("java.class.path"),
                Blocked.class.getName(),
                "--spring.application.name=bank",
                "--spring.datasource.url=" + database.url(),
                "--spring.datasource.username=" + database.user(),
                "--spring.datasource.password=" + database.password(),
                "--concordat.participant.missing-transactional=allow",
                "--concordat.coordinator.urls=" + coordinator.url(),
                "--concordat.recovery.interval=50ms",
                "--concordat.recovery.start-wait=100ms");
        Stream.of(SchemaChange.SCRIPT.properties.split(" "))
                .map(property -> "--" + property)
                .forEach(command::add);
        Process service = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().atMost(Duration.ofSeconds(90)).until(this::isScriptBlocked);
            service.destroy();

            assertThat(service.waitFor(30, TimeUnit.SECONDS))
                    .as("it ends although the script still waits")
                    .isTrue();
            assertThat(service.exitValue()).isEqualTo(SIGTERM);
            assertThat(Files.readString(log))
                    .contains("Startup was aborted while a prepared branch of this service held its locks, transaction="
                            + TRANSACTION + ", branch=1");
        } finally {
            service.destroyForcibly();
            Files.delete(log);
            execute("rollback prepared '" + HELD + "'");
        }
    }

    private boolean isScriptBlocked() throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select 1 from pg_stat_activity where wait_event_type = 'Lock'"
                        + " and query ilike '%create index%' and datname = current_database()")) {
            return rows.next();
        }
    }

    /** Runs the service as a separate process. */
    static final class Blocked {

        private Blocked() {}

        public static void main(String[] arguments) {
            SpringApplication.run(NotesApplication.class, arguments);
        }
    }

    @Test
    void undecidedBranchStaysPreparedAndTheFailedStartupNamesIt(CapturedOutput output) throws Exception {
        leavePreparedBranch();
        coordinator.respondWith(request -> respond(request, Duration.ZERO, "pending"));

        assertThatThrownBy(() -> start(
                                SchemaChange.SCRIPT,
                                "spring.datasource.hikari.connection-init-sql=set lock_timeout = '1s'",
                                "concordat.recovery.start-wait=300ms")
                        .close())
                .hasStackTraceContaining("lock timeout");

        assertThat(output)
                .contains("Startup was aborted while a prepared branch of this service held its locks, transaction="
                        + TRANSACTION);
        execute("rollback prepared '" + HELD + "'");
    }
}
