package dev.concordat.verification.tcc;

import static dev.concordat.verification.tcc.EntityCases.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.RestClient;

/** Tests handlers that are blocked, resolved by an operator, or declared differently from their try. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class HandlerCases {

    private final Database database;
    private final String participant;
    private final ConfigurableApplicationContext service;
    final JdbcTemplate admin;
    final Stock stock;

    static class Stock {
        private final JdbcTemplate jdbc;
        private final Map<String, Runnable> hooks = new ConcurrentHashMap<>();

        Stock(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        void beforeHandler(String item, Runnable hook) {
            hooks.put(item, hook);
        }

        @TccBranch(name = "take", confirm = "ship", cancel = "putBack")
        @Transactional("transactionManager")
        public void take(String item) {}

        @TccBranch(name = "order", cancel = "putBack", external = true)
        @Transactional("transactionManager")
        public void order(String item) {}

        @TccBranch(name = "count", cancel = "putBack")
        @Transactional("transactionManager")
        public void count(String item) {
            handle(item, "counted");
        }

        void ship(String item) {
            handle(item, "shipped");
        }

        void putBack(String item) {
            handle(item, "put back");
        }

        private void handle(String item, String effect) {
            hooks.getOrDefault(item, () -> {}).run();
            jdbc.update("insert into handled values (?, ?)", item, effect);
        }
    }

    HandlerCases(Database database, String participant, Map<String, String> extra) {
        this.database = database;
        this.participant = participant;
        SharedServers.execute(
                database,
                "create table handled (item varchar(50), effect varchar(50))",
                "create table shelf (id int primary key)",
                "insert into shelf values (1)");
        Map<String, String> settings = Applications.settings(participant, database);
        settings.put("concordat.recovery.interval", "100ms");
        settings.put("concordat.recovery.grace", "300ms");
        settings.put("concordat.phase-two.patience", "500ms");
        settings.putAll(extra);
        this.service = Applications.start(settings, Stock.class);
        this.stock = service.getBean(Stock.class);
        this.admin =
                new JdbcTemplate(new DriverManagerDataSource(database.url(), database.user(), database.password()));
    }

    @AfterAll
    void stop() {
        service.close();
    }

    @Test
    void eightBlockedHandlersDoNotStopAnother() {
        Semaphore gate = new Semaphore(0);
        stock.beforeHandler("blocked", gate::acquireUninterruptibly);
        try {
            committing(() -> IntStream.range(0, 8).forEach(i -> stock.take("blocked")));
            eventually().until(() -> gate.getQueueLength() == 8);

            committing(() -> stock.take("free"));

            awaitEffects("free", "shipped");
        } finally {
            gate.release(8);
        }
        eventually().until(() -> effects("blocked").size() == 8);
    }

    @Test
    void handlerGivesUpWaitingForARowAndIsRetried() throws SQLException {
        stock.beforeHandler("locked", () -> service.getBean(JdbcTemplate.class).update("update shelf set id = 1"));
        try (Connection holder = DriverManager.getConnection(database.url(), database.user(), database.password());
                Statement lock = holder.createStatement()) {
            holder.setAutoCommit(false);
            lock.execute("update shelf set id = 1");

            awaitRecord(committing(() -> stock.take("locked")), "last_error like '%timeout%'");
        }

        awaitEffects("locked", "shipped");
    }

    @Test
    void resolvedBranchIsClosedWithoutItsHandler() {
        stock.beforeHandler("resolved", () -> {
            throw new IllegalStateException("planned");
        });
        TransactionId id = committing(() -> stock.take("resolved"));
        awaitRecord(id, "failures > 0");
        String branch = admin.queryForObject(
                "select branch from concordat_tcc where transaction_id = ?", String.class, id.value());

        RestClient.create()
                .post()
                .uri(SharedServers.shared()
                        .coordinator()
                        .resolve("/v1/transactions/" + id + "/branches/" + branch + "/resolve"))
                .contentType(MediaType.APPLICATION_JSON)
                .body(Map.of("outcome", "committed", "reason", "shipped manually"))
                .retrieve()
                .toBodilessEntity();

        awaitRecord(id, "state = 'confirmed'");
        assertThat(effects("resolved")).isEmpty();
    }

    @Test
    void tryThatWouldLoseAnUpdateIsRefused() {
        stock.beforeHandler("tried", writeBackDuringAnotherWrite("try"));

        assertThatThrownBy(() -> committing(() -> stock.count("tried")))
                .isInstanceOf(ConcurrencyFailureException.class);

        assertThat(effects("try")).containsExactly("other");
    }

    @Test
    void handlerThatWouldLoseAnUpdateIsRepeated() {
        stock.beforeHandler("repeated", writeBackDuringAnotherWrite("handler"));

        committing(() -> stock.take("repeated"));

        awaitEffects("repeated", "shipped");
        assertThat(effects("handler")).containsExactly("other own");
    }

    private Runnable writeBackDuringAnotherWrite(String item) {
        JdbcTemplate jdbc = service.getBean(JdbcTemplate.class);
        admin.update("insert into handled values (?, 'new')", item);
        return () -> {
            String read = jdbc.queryForObject("select effect from handled where item = ?", String.class, item);
            admin.update("update handled set effect = 'other' where item = ?", item);
            jdbc.update("update handled set effect = ? where item = ?", read + " own", item);
        };
    }

    /** The records are in the format of the first release with TCC. */
    @ParameterizedTest
    @ValueSource(strings = {"1.0tcc", "1.0tccgone1"})
    void recoversABranchThatWasTriedWithAnotherQualifier(String branch) {
        TransactionId id = committing(() -> stock.take("other"));
        admin.update(
                "insert into concordat_tcc (transaction_id, branch, participant, coordinator, name, state, arguments, timeout_ms)"
                        + " select transaction_id, ?, ?, coordinator, 'take', 'tried', ?, 1 from concordat_tcc where transaction_id = ?",
                branch,
                participant,
                "[\"\\\"" + branch + "\\\"\"]",
                id.value());
        committing(() -> stock.take("other"));

        awaitEffects(branch, "put back");
    }

    TransactionId committing(Runnable work) {
        return service.getBean(GlobalTransactionTemplate.class).execute(transaction -> {
            work.run();
            return GlobalTransactionContext.current().orElseThrow().id();
        });
    }

    void awaitRecord(TransactionId id, String condition) {
        eventually()
                .untilAsserted(() -> assertThat(admin.queryForList(
                                "select 1 from concordat_tcc where transaction_id = ? and " + condition, id.value()))
                        .isNotEmpty());
    }

    private List<String> effects(String item) {
        return admin.query("select effect from handled where item = ?", (row, number) -> row.getString(1), item);
    }

    private void awaitEffects(String item, String... expected) {
        eventually().untilAsserted(() -> assertThat(effects(item)).containsExactly(expected));
    }
}
