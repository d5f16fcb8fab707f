package dev.concordat.verification.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalDeadlockException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.Propagation;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.json.JsonMapper;

/** Checks that one line of the initiator's log and the coordinator's record explain each common abort, without personal data. */
@ExtendWith({Ledgers.Shared.class, OutputCaptureExtension.class})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ExplainedAbortsIT {

    private static final GlobalTransactionOptions CHECKOUT = GlobalTransactionOptions.DEFAULTS.withName("checkout");
    private static final String CUSTOMER = "alice.smith";
    private static final int ORDERS = 0;
    private static final int STOCK = 1;
    private static final int PROMOTION = 2;
    private static final int MORTAL = 3;

    /** Adding to this account violates a deferred constraint, whose message quotes the balance. */
    private static final int FULL_ACCOUNT = 999;

    private final List<Ledgers.Service> services = Stream.of("orders", "stock", "promotion", "mortal")
            .map(ExplainedAbortsIT::service)
            .toList();
    private final Ledgers shop = new Ledgers(
            services, Map.of("concordat.participant.lock-timeout", "500ms", "concordat.one-phase-commit", "true"));
    private @Nullable CapturedOutput output;

    /** These services have a long lock timeout, so the detection of a deadlock is never too late. */
    private final Ledgers ledgers;

    private record Abort(String transaction, Throwable thrown) {}

    ExplainedAbortsIT(Ledgers ledgers) {
        this.ledgers = ledgers;
    }

    private static Ledgers.Service service(String name) {
        Database database = Ledgers.onPostgres("explained_" + name, 0).database();
        SharedServers.execute(
                database,
                "update account set balance = 47110814 + 999 - id where id >= 998",
                "alter table account add constraint distinct_balance exclude (balance with =) where (id >= 998)"
                        + " deferrable initially deferred");
        return new Ledgers.Service(name, database);
    }

    @BeforeEach
    void capture(CapturedOutput captured) {
        output = captured;
        setLogLevel(LogLevel.INFO);
        // Stays below the rate limit of the log, however fast the tests run.
        await().pollDelay(Duration.ofMillis(110)).until(() -> true);
    }

    private void setLogLevel(@Nullable LogLevel level) {
        LoggingSystem.get(getClass().getClassLoader()).setLogLevel("dev.concordat", level);
    }

    @AfterAll
    void stop() {
        setLogLevel(null);
        shop.close();
    }

    @Test
    void explainsACalleesErrorStatus() {
        Abort abort = abort(CHECKOUT, () -> shop.post(PROMOTION, "/coupons/" + CUSTOMER + "?for=" + CUSTOMER));

        assertExplained(
                abort,
                "requested",
                "the method threw org.springframework.web.client.HttpClientErrorException$NotFound after a POST call to"
                        + " promotion failed with status 404");
    }

    @Test
    void explainsTheMethodsOwnException() {
        Abort abort = abort(CHECKOUT, () -> {
            throw new IllegalStateException(CUSTOMER + " has no credit");
        });

        assertExplained(abort, "requested", "the method threw java.lang.IllegalStateException");
    }

    @Test
    void explainsAConstraintAtACalleesPrepare() {
        Abort abort = abort(CHECKOUT, () -> shop.post(PROMOTION, "/add/" + FULL_ACCOUNT));

        assertExplained(abort, "vote-refused", "promotion", "a violation of the constraint distinct_balance");
        assertThat(abort.thrown()).hasMessageContainingAll("promotion", "distinct_balance");
        assertThat(output).as("the callee's log").contains("A branch refused its vote", "47110815");
    }

    @Test
    void explainsAConstraintAtACalleesEarlyPrepare() {
        Abort abort =
                abort(CHECKOUT.withPrepare(Prepare.ON_RETURN), () -> shop.post(PROMOTION, "/add/" + FULL_ACCOUNT));

        assertExplained(
                abort,
                "requested",
                "failed with status 500 (in promotion, a prepare failed: a violation of the constraint distinct_balance");
    }

    @Test
    void explainsAConstraintAtTheInitiatorsPrepare() {
        Abort abort = abort(CHECKOUT, () -> shop.initiator().add(FULL_ACCOUNT));

        assertExplained(abort, "vote-refused", "of orders refused", "a violation of the constraint distinct_balance");
        assertThat(abort.thrown())
                .as("only the exception has the server's message")
                .hasMessageContaining("47110815");
    }

    /** PostgreSQL rejects every further statement, and the commit, with "current transaction is aborted". */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void explainsAViolatedConstraintRatherThanTheErrorsThatFollowIt(boolean furtherStatement) {
        JdbcTemplate jdbc = shop.bean(ORDERS, JdbcTemplate.class);

        Abort abort = abort(
                CHECKOUT,
                () -> shop.initiator().locally(() -> {
                    assertThatThrownBy(() -> jdbc.update("insert into account values (1, 0)"))
                            .isInstanceOf(DuplicateKeyException.class);
                    if (furtherStatement) {
                        jdbc.update("update account set balance = 0 where id = 1");
                    }
                }));

        assertThat(logLine(abort.transaction())).contains("a violation of the constraint account_pkey");
        assertThat(Applications.get("/v1/transactions/" + abort.transaction())).contains("account_pkey");
    }

    @ParameterizedTest
    @EnumSource(names = {"ON_REQUEST", "ON_RETURN"})
    void logsAFailedOnePhaseCommit(Prepare prepare) {
        AtomicReference<@Nullable String> id = new AtomicReference<>();
        Runnable work = () -> {
            id.set(MDC.get("globalTransactionId"));
            shop.initiator().add(FULL_ACCOUNT);
        };

        Throwable thrown = catchThrowable(() -> {
            if (prepare == Prepare.ON_RETURN) {
                shop.initiator().inBothWithEarlyPrepare(work);
            } else {
                shop.initiator().inBoth(work);
            }
        });

        assertThat(thrown).isNotNull();
        assertThat(logLine(Objects.requireNonNull(id.get()))).contains("name=Ledger.inBoth", "distinct_balance");
        assertThat(SharedServers.shared().status(Objects.requireNonNull(id.get())))
                .isEmpty();
    }

    @Test
    void explainsALockTimeoutInACallee() throws SQLException {
        int account = shop.newAccount();
        try (Connection holder = lock(PROMOTION, account)) {
            Abort abort = abort(CHECKOUT, () -> shop.post(PROMOTION, "/add/" + account));

            assertExplained(
                    abort,
                    "requested",
                    "a POST call to promotion failed with status 500 (in promotion, a statement failed with a lock timeout");
        }
    }

    @Test
    void lockTimeoutNamesTheTransactionThatHoldsTheRow() {
        int account = shop.newAccount();
        shop.inTransaction(CHECKOUT, () -> {
            shop.post(PROMOTION, "/add/" + account);
            String holder =
                    GlobalTransactionContext.current().orElseThrow().id().value();

            Abort abort = abort(
                    CHECKOUT.withPropagation(Propagation.REQUIRES_NEW), () -> shop.post(PROMOTION, "/add/" + account));

            assertExplained(
                    abort,
                    "requested",
                    "a lock timeout",
                    "while it waited for a lock on account, held by transaction " + holder);
        });
    }

    @Test
    void explainsAReadTimeoutWhileTheCalleeWaitsForARow() {
        int account = ledgers.newAccount();
        SimpleClientHttpRequestFactory impatient = new SimpleClientHttpRequestFactory();
        impatient.setReadTimeout(Duration.ofSeconds(3));
        RestClient client = ledgers.bean(0, RestClient.class)
                .mutate()
                .requestFactory(impatient)
                .build();
        AtomicReference<String> id = new AtomicReference<>("");
        ledgers.inTransaction(CHECKOUT, () -> {
            ledgers.post(1, "/add/" + account);
            String cause = "ledger-1 was waiting for a lock on account, held by transaction "
                    + GlobalTransactionContext.current().orElseThrow().id();

            Throwable thrown = catchThrowable(() ->
                    ledgers.inTransaction(CHECKOUT.withPropagation(Propagation.REQUIRES_NEW), () -> {
                        id.set(GlobalTransactionContext.current()
                                .orElseThrow()
                                .id()
                                .value());
                        client.post()
                                .uri(ledgers.url(1) + "/add/" + account)
                                .retrieve()
                                .toBodilessEntity();
                    }));

            assertThat(thrown).hasStackTraceContaining(cause);
            assertThat(logLine(Objects.requireNonNull(id.get()))).contains("got no response", cause);
            assertThat(Applications.get("/v1/transactions/" + id.get())).contains(cause);
        });
    }

    @Test
    void explainsALockTimeoutInTheInitiator() throws SQLException {
        int account = shop.newAccount();
        try (Connection holder = lock(ORDERS, account)) {
            Abort abort = abort(CHECKOUT, () -> shop.initiator().add(account));

            assertExplained(abort, "requested", "the method threw org.springframework.", "failed with a lock timeout");
        }
    }

    @Test
    void explainsTheTransactionsTimeout() {
        abort(CHECKOUT, () -> GlobalTransactionContext.current().orElseThrow().setRollbackOnly("a warm-up"));

        Abort abort = abort(CHECKOUT.withTimeout(Duration.ofSeconds(2)), () -> {
            await().pollInSameThread()
                    .until(() -> GlobalTransactionContext.current()
                            .orElseThrow()
                            .timeLeft()
                            .isZero());
            shop.post(PROMOTION, "/add/" + shop.newAccount());
        });

        assertExplained(abort, "deadline-passed", "the transaction exceeded its timeout of 2000 ms");
    }

    @Test
    void explainsADeadlock() {
        int account = ledgers.newAccount();
        Phaser firstRowsLocked = new Phaser(2);
        List<CompletableFuture<@Nullable Throwable>> transactions = IntStream.of(1, 2)
                .mapToObj(first -> CompletableFuture.<@Nullable Throwable>supplyAsync(
                        () -> catchThrowable(() -> ledgers.inTransaction(CHECKOUT, () -> {
                            try {
                                ledgers.post(first, "/add/" + account);
                            } finally {
                                firstRowsLocked.arriveAndAwaitAdvance();
                            }
                            ledgers.post(3 - first, "/add/" + account);
                        })),
                        ledgers.threads))
                .toList();

        GlobalDeadlockException victim = (GlobalDeadlockException) transactions.stream()
                .map(CompletableFuture::join)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();

        assertExplained(
                new Abort(victim.transaction().value(), victim),
                "deadlock",
                "on account in ledger-1",
                "on account in ledger-2");
    }

    @Test
    void explainsACalleeThatStopsBeforeItsVoteOrBeforeTheCall() {
        String url = shop.url(MORTAL);
        Abort beforeVote = abort(CHECKOUT, () -> {
            shop.post(MORTAL, "/add/" + shop.newAccount());
            GlobalTransactionContext.outside(() -> shop.stop(MORTAL)).run();
        });
        Abort beforeCall = abort(CHECKOUT, () -> shop.post(MORTAL, "/add/" + CUSTOMER));

        assertThat(beforeVote.thrown())
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("mortal");
        assertExplained(beforeVote, ((GlobalTransactionAbortedException) beforeVote.thrown()).reason(), "mortal");
        assertExplained(
                beforeCall,
                "requested",
                "the method threw org.springframework.web.client.ResourceAccessException after a POST call to mortal at "
                        + url.substring("http://".length()) + " could not connect (");
    }

    @Test
    void calleeHasTheIdInItsLoggingContext() {
        shop.inTransaction(
                CHECKOUT,
                () -> assertThat(loggedIdOfCallee())
                        .isEqualTo(GlobalTransactionContext.current()
                                .orElseThrow()
                                .id()
                                .value()));

        assertThat(loggedIdOfCallee()).isNull();
    }

    private @Nullable String loggedIdOfCallee() {
        return shop.bean(ORDERS, RestClient.class)
                .get()
                .uri(shop.url(STOCK) + "/logged-id")
                .retrieve()
                .body(String.class);
    }

    /** Writes in a callee first, so that the abort reaches the coordinator. */
    private Abort abort(GlobalTransactionOptions options, Runnable work) {
        AtomicReference<String> id = new AtomicReference<>("");
        Throwable thrown = catchThrowable(() -> shop.inTransaction(options, () -> {
            id.set(GlobalTransactionContext.current().orElseThrow().id().value());
            shop.post(STOCK, "/add/" + shop.newAccount());
            work.run();
        }));
        assertThat(thrown).isNotNull();
        return new Abort(Objects.requireNonNull(id.get()), thrown);
    }

    private Connection lock(int service, int account) throws SQLException {
        Database database = services.get(service).database();
        Connection connection = DriverManager.getConnection(database.url(), database.user(), database.password());
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute("select from account where id = " + account + " for update");
        }
        return connection;
    }

    private void assertExplained(Abort abort, String reason, String... phrases) {
        assertThat(logLine(abort.transaction()))
                .contains("name=checkout, reason=" + reason + ", cause=")
                .contains(phrases);
        String record = Applications.get("/v1/transactions/" + abort.transaction());
        assertThat(record).doesNotContain(CUSTOMER, "47110815", "/add", "requested: requested");
        assertThat(record).contains(reason + ": ");
        assertThat(JsonMapper.shared().readTree(record).path("cause").asString())
                .contains(phrases);
    }

    private String logLine(String transaction) {
        List<String> lines = String.valueOf(output)
                .lines()
                .filter(line -> line.contains("Global transaction aborted, transaction=" + transaction))
                .toList();
        assertThat(lines).singleElement().asString().contains("INFO").doesNotContain(CUSTOMER, "47110815", "/add");
        return lines.getFirst();
    }
}
