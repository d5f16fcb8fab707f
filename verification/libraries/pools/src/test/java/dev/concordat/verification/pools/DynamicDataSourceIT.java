package dev.concordat.verification.pools;

import static dev.concordat.verification.pools.RoutedDatabases.count;
import static dev.concordat.verification.pools.ShopOnPool.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.ds.ItemDataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlServer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests that every source of baomidou's dynamic-datasource participates. */
@Tag("slow")
class DynamicDataSourceIT {

    @Nested
    class WithEarlyPrepare extends Cases {

        WithEarlyPrepare() {
            super(true);
        }

        @Test
        void writeWithoutALocalTransactionIsRefused() {
            assertThatThrownBy(() -> notes.global(() -> notes.on("account", () -> notes.insert("bare"))))
                    .hasStackTraceContaining("@Transactional");
            assertEverywhere("bare", 0);
        }
    }

    @Nested
    class InAConversation extends Cases {

        InAConversation() {
            super(false);
        }

        @Test
        void statementsWithoutALocalTransactionJoinTheirSource() {
            commitsAndAborts("bare", note -> {
                insertEverywhere(note);
                sources.keySet()
                        .forEach(key ->
                                notes.on(key, () -> assertThat(notes.find(note)).hasSize(1)));
            });
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @SuppressWarnings("NullAway.Init") // Set before all tests.
    abstract static class Cases {

        final Map<String, Database> sources = RoutedDatabases.onTwoServers();
        RoutedShop.Notes notes;

        private final boolean earlyPrepare;
        private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");
        private final Database audit = RoutedDatabases.create(Server.POSTGRESQL);
        private final Database legacy = RoutedDatabases.create(Server.MARIADB);
        private ConfigurableApplicationContext context;
        private RoutedShop.Sources admin;

        Cases(boolean earlyPrepare) {
            this.earlyPrepare = earlyPrepare;
        }

        @BeforeAll
        void start() {
            MySqlServer.shared().execute("revoke create on " + legacy.name() + ".* from " + legacy.user());
            Map<String, Database> all = new HashMap<>(sources);
            all.putAll(Map.of(
                    "slave_1", source("master"),
                    "slave_2", source("master"),
                    "unused", RoutedDatabases.create(Server.POSTGRESQL),
                    "audit", audit,
                    "legacy", legacy));

            context = RoutedShop.start(RoutedShop.arguments(
                    coordinator.url(),
                    all,
                    "concordat.participant.excluded-data-sources=dataSource[audit]",
                    "spring.datasource.dynamic.lazy=true"));
            notes = RoutedShop.notes(context, earlyPrepare);
            admin = context.getBean(RoutedShop.Sources.class);
        }

        @AfterAll
        void stop() {
            try (coordinator) {
                context.close();
            }
        }

        @Test
        void nestedNewTransactionsJoin() {
            commitsAndAborts(
                    "nested",
                    note -> notes.inNewTransaction("master", () -> {
                        List.of("druidstock", "account", "druidpoints")
                                .forEach(key -> notes.inNewTransaction(key, () -> notes.insert(note)));
                        notes.insert(note);
                    }));
        }

        @Test
        void dsTransactionalJoins() {
            commitsAndAborts("across", note -> notes.acrossSources(() -> insertEverywhere(note)));

            notes.globalAndAcrossSources(() -> insertEverywhere("same method"));
            assertEverywhere("same method", 1);
        }

        @Test
        void caughtRollbackOfDsTransactionalAborts() {
            assertThatThrownBy(() -> notes.global(() -> {
                        notes.inNewTransaction("master", () -> notes.insert("caught"));
                        assertThatThrownBy(() -> notes.acrossSources(() -> {
                                    notes.on("account", () -> notes.insert("caught"));
                                    throw new IllegalStateException("out of stock");
                                }))
                                .hasMessage("out of stock");
                    }))
                    .hasStackTraceContaining("abort");
            assertEverywhere("caught", 0);
        }

        @Test
        void refusedCommitOfDsTransactionalReturnsEveryConnection() {
            List<String> keys = List.of("master", "account");

            // PostgreSQL has failed the transactions of the swallowed errors.
            assertThatThrownBy(() ->
                            notes.global(() -> notes.acrossSources(() -> List.of("master", "druidstock", "account")
                                    .forEach(key -> notes.on(key, () -> {
                                        notes.insert("refused");
                                        assertThatThrownBy(() -> notes.insert("x".repeat(200)))
                                                .isNotNull();
                                    })))))
                    .isNotNull();

            assertEverywhere("refused", 0);
            eventually(() -> assertThat(keys)
                    .allMatch(key -> !pool(key).isRunning()
                            || pool(key).getHikariPoolMXBean().getActiveConnections() == 0));
        }

        @Test
        void membersOfAGroupParticipate() {
            assertThatThrownBy(() -> notes.global(() -> {
                        notes.inNewTransaction("slave", () -> notes.insert("group"));
                        notes.inNewTransaction("slave", () -> notes.insert("group"));
                        throw new IllegalStateException("aborted by the test");
                    }))
                    .hasMessage("aborted by the test");
            notes.global(() -> notes.inNewTransaction("slave", () -> notes.insert("group")));

            eventually(() -> assertThat(count(source("master"), "group")).isOne());
        }

        @Test
        void routerKeepsItsTypesAndItsLazyPools() {
            assertThat(context.getBean(DynamicRoutingDataSource.class)).isSameAs(admin.router());
            assertThat(pool("unused").isRunning()).isFalse();
        }

        @Test
        void excludedSourceCommitsIndependently() {
            assertThatThrownBy(() -> notes.global(() -> {
                        notes.on("audit", () -> notes.insert("audit"));
                        throw new IllegalStateException("aborted by the test");
                    }))
                    .hasMessage("aborted by the test");

            assertThat(count(audit, "audit")).isOne();
        }

        @Test
        void sourceWithoutAFenceTableIsRefusedOnlyInGlobalTransactions() {
            assertThatThrownBy(() -> notes.global(() -> notes.inNewTransaction("legacy", () -> notes.insert("old"))))
                    .hasStackTraceContaining("concordat_fence")
                    .hasStackTraceContaining("concordat.participant.excluded-data-sources=dataSource[legacy]");
            notes.on("legacy", () -> notes.insert("old"));

            assertThat(count(legacy, "old")).isOne();
        }

        @Test
        void sourcesParticipateFromTheirAdditionToTheirRemoval() {
            Database tenant = RoutedDatabases.create(Server.POSTGRESQL);
            admin.add("tenant", tenant);
            admin.router().addDataSource("copy_1", Pool.HIKARI.create(tenant, 2, true));

            assertThatThrownBy(() -> notes.global(() -> {
                        notes.inNewTransaction("tenant", () -> notes.insert("added"));
                        notes.inNewTransaction("copy", () -> notes.insert("added"));
                        throw new IllegalStateException("aborted by the test");
                    }))
                    .hasMessage("aborted by the test");
            eventually(() -> assertThat(RoutedDatabases.prepared(tenant)).isEmpty());

            // The second source has relied on the phase two of the first.
            remove("tenant");
            notes.global(() -> notes.inNewTransaction("copy", () -> notes.insert("added")));
            eventually(() -> assertThat(count(tenant, "added")).isOne());

            remove("copy_1");
        }

        @Test
        void removedSourceWithAReadOnlyAccountKeepsNoConnection() {
            Database owner = source("account");
            String reader = "r" + owner.user();
            MySqlServer.shared()
                    .execute(
                            "create user " + reader + " identified by 'r'",
                            "grant select on " + owner.name() + ".* to " + reader);
            Database reports = new Database(owner.name(), owner.url(), reader, "r");
            admin.add("reports", reports);
            notes.global(() ->
                    notes.on("reports", () -> assertThat(notes.find("none")).isEmpty()));

            remove("reports");

            eventually(() -> assertThat(RoutedDatabases.jdbc(reports).queryForList("show processlist"))
                    .hasSize(1));
        }

        private void remove(String key) {
            admin.router().removeDataSource(key);
            context.getBean(DataSourceRegistry.class).checkDatabases();
            assertThat(context.getBean(Databases.class).all())
                    .noneMatch(database -> database.source().equals("dataSource[" + key + "]"));
        }

        void insertEverywhere(String note) {
            sources.keySet().forEach(key -> notes.on(key, () -> notes.insert(note)));
        }

        /** {@code work} writes its argument to each source once. */
        void commitsAndAborts(String note, Consumer<String> work) {
            assertThatThrownBy(() -> notes.global(() -> {
                        work.accept(note);
                        throw new IllegalStateException("aborted by the test");
                    }))
                    .hasMessage("aborted by the test");
            assertEverywhere(note, 0);

            notes.global(() -> work.accept(note));
            assertEverywhere(note, 1);
        }

        void assertEverywhere(String note, int copies) {
            eventually(() -> sources.forEach((key, database) -> {
                assertThat(RoutedDatabases.prepared(database)).as(key).isEmpty();
                assertThat(count(database, note)).as(key).isEqualTo(copies);
            }));
        }

        private Database source(String key) {
            return Objects.requireNonNull(sources.get(key));
        }

        private HikariDataSource pool(String key) {
            return (HikariDataSource) ((ItemDataSource) admin.router().getDataSource(key)).getRealDataSource();
        }
    }
}
