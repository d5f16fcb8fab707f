package dev.concordat.verification.pools;

import static dev.concordat.participant.GlobalTransactionOptions.DEFAULTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.DelegatingConnection;
import org.apache.tomcat.jdbc.pool.PoolConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Tests the paths that {@link PoolMatrixIT} does not take, mostly on Tomcat's pool, which resets nothing. */
@Tag("campaign")
class ConnectionResetIT {

    private static PoolSetup tomcat(Server server, boolean autoCommit) {
        return new PoolSetup(server, Pool.TOMCAT, autoCommit, JdbcProxy.NONE);
    }

    @ParameterizedTest
    @EnumSource
    void plainInsertsAreStoredAfterAConversation(Server server) throws SQLException {
        try (ShopOnPool shop = new ShopOnPool(tomcat(server, true))) {
            Scenario.CONVERSATION_ABORT.run(shop);
            Scenario.CONVERSATION_COMMIT.run(shop);

            for (int i = 0; i < 10; i++) {
                shop.insert("plain");
            }

            assertThat(shop.inspector.count("note where text = 'plain'")).isEqualTo(10);
        }
    }

    /** Phase two borrows from the application here. */
    @ParameterizedTest
    @CsvSource({"POSTGRESQL, true", "MARIADB, false"})
    void unknownPoolGetsItsConnectionsBackUnchanged(Server server, boolean autoCommit) throws SQLException {
        try (ShopOnPool shop = new ShopOnPool(tomcat(server, autoCommit), UnknownPool::new)) {
            for (Scenario scenario : List.of(Scenario.COMMIT, Scenario.CONVERSATION_ABORT, Scenario.OUTBOX)) {
                scenario.run(shop);
                shop.inspector.assertUnchanged(scenario.name());
            }
        }
    }

    @Test
    void sessionThatWasReadOnlyStaysReadOnly() throws SQLException {
        try (ShopOnPool shop = new ShopOnPool(tomcat(Server.MARIADB, true));
                Connection connection = shop.bean(DataSource.class).getConnection()) {
            JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            jdbc.execute("set session transaction read only");

            shop.commit(DEFAULTS, () -> jdbc.execute("select 1"));

            assertThat(jdbc.queryForObject("select @@tx_read_only", Boolean.class))
                    .isTrue();
        }
    }

    @Test
    void agroalDoesNotLendADiscardedConnection() throws SQLException {
        try (ShopOnPool shop =
                new ShopOnPool(new PoolSetup(Server.POSTGRESQL, Pool.AGROAL, true, JdbcProxy.DATASOURCE_PROXY))) {
            Scenario.CONVERSATION_WITH_SESSION_STATE.run(shop);

            shop.inspector.assertUnchanged("a discard");
        }
    }

    @ParameterizedTest
    @EnumSource
    void transactionOfTheTestQueryDoesNotPreventBranchesOrSnapshots(Server server) throws SQLException {
        // Otherwise HikariCP tests only connections that have been idle.
        System.setProperty("com.zaxxer.hikari.aliveBypassWindowMs", "-1");
        try (ShopOnPool shop = new ShopOnPool(
                new PoolSetup(server, Pool.HIKARI, false, JdbcProxy.NONE),
                pool -> {
                    ((HikariDataSource) pool).setConnectionTestQuery("select count(*) from note");
                    return pool;
                },
                "concordat.participant.snapshots=true")) {
            Scenario.CONSISTENT_READ.run(shop);
            Scenario.COMMIT.run(shop);
        } finally {
            System.clearProperty("com.zaxxer.hikari.aliveBypassWindowMs");
        }
    }

    @ParameterizedTest
    @EnumSource
    void readOnlyTransactionOfTheGuardEndsWithTheBorrow(Server server) throws SQLException {
        try (ShopOnPool shop = new ShopOnPool(tomcat(server, false), "concordat.participant.writes-outside=refuse")) {
            assertThat(shop.read("none")).isZero();

            shop.inspector.assertUnchanged("a read outside any transaction");
        }
    }

    /** The application keeps one connection, as with open-in-view, and resets it to what the replacement reports. */
    @ParameterizedTest
    @EnumSource
    void connectionThatOutlivesAConversationCommitsAndIsRestored(Server server) throws SQLException {
        try (ShopOnPool shop = new ShopOnPool(tomcat(server, false))) {
            try (Connection connection = shop.bean(DataSource.class).getConnection()) {
                JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
                shop.commit(Scenario.CONVERSATION, () -> insertAndCommit(connection));
                connection.setAutoCommit(true);
                connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                jdbc.update("insert into note values ('kept')");
            }

            shop.assertStored("kept", 2);
            shop.inspector.assertUnchanged("a replacement");
        }
    }

    @Test
    void connectionIsRestoredIfTurningAutoCommitOnFails() throws SQLException {
        try (ShopOnPool shop = new ShopOnPool(tomcat(Server.POSTGRESQL, true))) {
            assertThatThrownBy(() -> shop.commit(DEFAULTS, () -> {
                        try (Connection connection = shop.bean(DataSource.class).getConnection();
                                Statement statement = connection.createStatement()) {
                            connection.setAutoCommit(false);
                            statement.execute("create temporary table unpreparable (n int)");
                            connection.setAutoCommit(true);
                        } catch (SQLException e) {
                            throw new IllegalStateException(e);
                        }
                    }))
                    .hasStackTraceContaining("temporary");

            shop.inspector.assertUnchanged("a refused vote");
        }
    }

    @ParameterizedTest
    @EnumSource
    void connectionIsRestoredIfARejectionSkipsTheApplicationsReset(Server server) throws SQLException {
        try (ShopOnPool shop = new ShopOnPool(tomcat(server, true), "concordat.participant.snapshots=true")) {
            assertThatThrownBy(() -> shop.bean(GlobalTransactionTemplate.class)
                            .execute(DEFAULTS.withSnapshot("shop"), transaction -> {
                                try (Connection connection =
                                        shop.bean(DataSource.class).getConnection()) {
                                    connection.setAutoCommit(false);
                                    insertAndCommit(connection);
                                    connection.setAutoCommit(true);
                                    return true;
                                } catch (SQLException e) {
                                    throw new IllegalStateException(e);
                                }
                            }))
                    .hasMessageContaining("a snapshot is read-only");
            shop.inspector.assertUnchanged("a rejected write");

            try (Connection earlier = shop.bean(DataSource.class).getConnection()) {
                earlier.setAutoCommit(false);
                assertThatThrownBy(() -> shop.bean(GlobalTransactionTemplate.class)
                                .execute(DEFAULTS.withSnapshot("shop"), transaction -> {
                                    insertAndCommit(earlier);
                                    return true;
                                }))
                        .hasMessageContaining("a snapshot is read-only");
            }
            shop.inspector.assertUnchanged("a rejected write on a connection from before the read");
        }
    }

    @ParameterizedTest
    @EnumSource
    void connectionIsRestoredAfterTheRejectionOfAStrayThread(Server server) throws SQLException {
        try (ShopOnPool shop = new ShopOnPool(tomcat(server, true))) {
            writeOnAStrayThread(shop);
            shop.inspector.assertUnchanged("a rejected write");
        }
    }

    @Test
    void connectionIsRestoredAfterARejectionBehindOtherDataSources() throws SQLException {
        try (ShopOnPool shop = new ShopOnPool(
                tomcat(Server.POSTGRESQL, true), pool -> new LazyConnectionDataSourceProxy(new UnknownPool(pool)))) {
            writeOnAStrayThread(shop);
            shop.inspector.assertUnchanged("a rejected write");
        }
    }

    @ParameterizedTest
    @EnumSource
    void transactionOfTheTestQueryIsReadOnlyBehindOtherDataSources(Server server) throws SQLException {
        AtomicReference<DataSource> target = new AtomicReference<>();
        try (ShopOnPool shop = new ShopOnPool(tomcat(server, false), pool -> {
            target.set(pool);
            return new LazyConnectionDataSourceProxy(pool);
        })) {
            PoolConfiguration settings = (PoolConfiguration) Objects.requireNonNull(target.get());
            settings.setTestOnBorrow(true);
            settings.setValidationInterval(0);
            settings.setValidator((connection, action) -> {
                new JdbcTemplate(new SingleConnectionDataSource(connection, true)).execute("select count(*) from note");
                return true;
            });

            BranchScope.Binding readOnlyCall = BranchScope.readOnly(Duration.ofMinutes(1), System::nanoTime)
                    .bind();
            try {
                shop.local(() -> assertThat(shop.read("kept")).isZero());
                assertThatThrownBy(() -> shop.write("kept")).hasMessageContaining("tried to write");
            } finally {
                readOnlyCall.close();
            }
            writeOnAStrayThread(shop);

            shop.assertStored("kept", 0);
        }
    }

    private static void writeOnAStrayThread(ShopOnPool shop) {
        FutureTask<Boolean> write = new FutureTask<>(() -> {
            try (Connection connection = shop.bean(DataSource.class).getConnection()) {
                connection.setAutoCommit(false);
                insertAndCommit(connection);
                connection.setAutoCommit(true);
                return true;
            }
        });
        assertThatThrownBy(() -> shop.bean(GlobalTransactionTemplate.class).execute(transaction -> {
                    new Thread(write).start();
                    return write.get();
                }))
                .hasStackTraceContaining("StrayThreadException");
    }

    /** Hides the type of a pool and of its connections. */
    private static final class UnknownPool extends AbstractDataSource {
        private final DataSource pool;

        UnknownPool(DataSource pool) {
            this.pool = pool;
        }

        @Override
        public Connection getConnection() throws SQLException {
            return new DelegatingConnection<>(pool.getConnection());
        }

        @Override
        public Connection getConnection(String user, String password) throws SQLException {
            return pool.getConnection(user, password);
        }
    }

    private static void insertAndCommit(Connection connection) {
        try (Statement statement = connection.createStatement()) {
            statement.execute("insert into note values ('kept')");
            connection.commit();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
