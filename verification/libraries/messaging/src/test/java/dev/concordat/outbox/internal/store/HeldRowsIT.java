package dev.concordat.outbox.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.outbox.internal.Message;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.participant.internal.transaction.resource.StoredKeys;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.Enlister;
import dev.concordat.participant.spi.Enlistment;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.test.spi.ParticipantResourceContract;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.util.Assert;

/** Runs the contract of resources against held messages, and tests their durability and the rows of older starters. */
class HeldRowsIT {

    private static final Gid.Owner OWNER = new Gid.Owner("concordat", new ParticipantName("shop"));
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    abstract static class Cases extends ParticipantResourceContract<ParticipantResource> {

        final JdbcTemplate jdbc;
        final OutboxStores stores;
        final HeldRows rows;
        final String id = UUID.randomUUID().toString();
        private final List<String> requests = new CopyOnWriteArrayList<>();
        private @Nullable Enlister enlister;

        Cases(DataSource pool) {
            DataSource database = recording(pool, requests);
            jdbc = new JdbcTemplate(database);
            stores = new OutboxStores(() -> List.of(database), () -> List.of(database), "shop", true, () -> true);
            rows = new HeldRows(stores, OWNER, () -> false);
        }

        @Override
        protected ParticipantResource instance(Enlister given) {
            enlister = given;
            Clusters clusters = new Clusters("concordat", () -> {
                throw new AssertionError("no inquiry is needed");
            });
            ResourceRegistry registry = new ResourceRegistry(null, List::of, List::of, new StoredKeys(() -> clusters));
            registry.add(new HeldRows(stores, OWNER, () -> false));
            return registry.of(key("1.0outbox2")).orElseThrow();
        }

        @Override
        protected void work(ParticipantResource resource, String item) {
            try (Enlistment enlistment =
                    Objects.requireNonNull(enlister).enlist(resource, "send").orElseThrow()) {
                Assert.state(rows.hold(stores.all().get(0), message(item), enlistment.branch(), TIMEOUT), "rejected");
                enlistment.prepared();
            }
        }

        @Override
        protected int timesCommitted(String item) {
            return jdbc.queryForList("select id from concordat_outbox where held_by is null and message_id = ?", item)
                    .size();
        }

        @Test
        void releasesTheRowsOfAnOlderStarterAndToleratesItsMissingEvidence() {
            BranchKey stored = key("1.0outbox");
            stores.all().get(0).insert(List.of(message(id)));
            jdbc.update(
                    "update concordat_outbox set held_by = ? where message_id = ?",
                    stored.transaction() + "/1.0outbox",
                    id);
            LegacyHeldRows legacy = new LegacyHeldRows(rows);

            assertThat(legacy.commit(new BranchKey(stored.transaction(), stored.branch(), "former-default")))
                    .isEqualTo(CommitOutcome.done());
            assertThat(timesCommitted(id)).isOne();
            assertThat(legacy.commit(key("2.0outbox"))).isEqualTo(CommitOutcome.done());
        }

        @Test
        void heldMessageTakesTwoStatementsAndACommit() {
            OutboxStore store = stores.all().get(0);
            BranchKey branch = key("1.0outbox2");
            rows.hold(store, message(id), branch, TIMEOUT);
            requests.clear();

            rows.hold(store, message(id + "-second"), branch, TIMEOUT);

            assertThat(requests).containsExactly("createStatement", "prepareStatement", "commit");
            rows.rollback(branch);
        }

        @Test
        void relayDeletesPublishedMessagesWithOneStatement() throws SQLException {
            OutboxStore store = stores.all().get(0);
            store.insert(List.of(new Message(id, id, "orders", null, 0, "{}", null)));

            var unused = store.withChannelLock(id, queue -> {
                RelayQueue.Page page = queue.next(10, new RelayQueue.Exclusions(Set.of(), Set.of()));
                requests.clear();
                queue.settle(page.entries(), Map.of());
                return assertThat(requests).containsExactly("createStatement");
            });

            assertThat(timesCommitted(id)).isZero();
        }

        @Test
        void listsSagaStepsOnlyInSomeRounds() {
            BranchKey step = key("1.0s.0outbox2");
            BranchKey other = key("2.0outbox2");
            List.of(step, other).forEach(branch -> rows.hold(stores.all().get(0), message(id), branch, TIMEOUT));

            assertThat(rows.inDoubt()).map(found -> found.branch().branch()).contains(step.branch());
            assertThat(rows.inDoubt())
                    .map(found -> found.branch().branch())
                    .contains(other.branch())
                    .doesNotContain(step.branch());
            List.of(step, other).forEach(rows::rollback);
        }

        @Test
        void operatorRetriesAndDiscardsOnlyStuckMessages() {
            stores.all().get(0).insert(List.of(message(id), message(id + "-behind")));
            jdbc.update(
                    "update concordat_outbox set last_error = 'no topic', retry_at = '2999-01-01' where message_id = ?",
                    id);
            StuckMessages stuck = new StuckMessages(stores);
            StuckMessages.Filter orders = new StuckMessages.Filter(null, "orders");

            assertThat(stuck.list(orders, 10))
                    .extracting(StuckMessages.StuckMessage::id)
                    .containsExactly(id);
            assertThat(stuck.retry(new StuckMessages.Filter(id, null))).isOne();
            assertThat(jdbc.queryForList("select id from concordat_outbox where retry_at < '2998-01-01'"))
                    .hasSize(1);
            assertThat(stuck.discard(new StuckMessages.Filter(null, "other"))).isZero();
            assertThat(stuck.discard(orders)).isOne();
            assertThat(timesCommitted(id)).isZero();
            assertThat(timesCommitted(id + "-behind")).isOne();
        }
    }

    @Nested
    class Postgres extends Cases {

        @AutoClose
        private static final HikariDataSource DATABASE =
                open(PostgresServer.shared().createDatabase(), "participant", "set synchronous_commit = off");

        Postgres() {
            super(DATABASE);
        }

        /** Whether a crash loses an asynchronous commit depends on timing, so the rows record the setting of their transaction. */
        @Test
        void messagesAndEvidenceCommitSynchronously() {
            stores.locate();
            for (String table : List.of("concordat_outbox", "concordat_fence")) {
                jdbc.execute("alter table " + table + " add level text default current_setting('synchronous_commit')");
            }
            BranchKey branch = key("1.0outbox2");

            rows.hold(stores.all().get(0), message(id), branch, TIMEOUT);
            rows.commit(branch);

            assertThat(jdbc.queryForObject("select level from concordat_outbox where message_id = ?", String.class, id))
                    .isEqualTo("on");
            assertThat(jdbc.queryForObject(
                            "select level from concordat_fence where transaction_id = ?",
                            String.class,
                            branch.transaction().value()))
                    .isEqualTo("on");
            assertThat(jdbc.queryForObject("show synchronous_commit", String.class))
                    .isEqualTo("off");
        }
    }

    @Nested
    @Tag("slow")
    class MariaDb extends Cases {

        @AutoClose
        private static final HikariDataSource DATABASE =
                open(MySqlServer.shared().createDatabase(), "participant-mysql", null);

        MariaDb() {
            super(DATABASE);
        }
    }

    private static HikariDataSource open(Database database, String fence, @Nullable String initSql) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMinimumIdle(0);
        pool.setConnectionInitSql(initSql);
        new ResourceDatabasePopulator(new ClassPathResource("db/" + fence + "/V1__concordat_fence.sql")).execute(pool);
        return pool;
    }

    /** Records the calls on connections that each lead to a round trip. */
    private static DataSource recording(DataSource pool, List<String> requests) {
        return new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                ProxyFactory proxy =
                        new ProxyFactory(Connection.class, new SingletonTargetSource(super.getConnection()));
                proxy.addAdvice((MethodBeforeAdvice) (method, arguments, target) -> {
                    if (method.getName().matches(".*Statement|commit")) {
                        requests.add(method.getName());
                    }
                });
                return (Connection) proxy.getProxy();
            }
        };
    }

    private static Message message(String id) {
        return new Message(id, "kafka", "orders", null, 0, "{}", null);
    }

    private static BranchKey key(String branch) {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        return new BranchKey(TransactionId.of(System.currentTimeMillis(), random), new BranchId(branch));
    }
}
