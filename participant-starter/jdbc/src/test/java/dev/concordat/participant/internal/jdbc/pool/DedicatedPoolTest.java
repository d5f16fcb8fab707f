package dev.concordat.participant.internal.jdbc.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.internal.jdbc.dialect.NoConnectionException;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.ScriptedDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Tests the starter's own pools. */
class DedicatedPoolTest {

    private static final DedicatedPool.Settings ONE = new DedicatedPool.Settings("own", 1, 0, Duration.ofMillis(1));

    private final ScriptedDatabase server = new ScriptedDatabase("app");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyARequestInAGlobalTransactionWaitsBeyondTheShortTimeout(boolean hikari) throws Exception {
        Duration timeout = Duration.ofMillis(250);
        DedicatedPool.Settings settings = new DedicatedPool.Settings("own", 1, 0, timeout);
        HikariDataSource application = new HikariDataSource();
        application.setConnectionTimeout(timeout.toMillis());
        try (application;
                DedicatedPool pool = hikari
                        ? DedicatedHikariPool.create(settings, new HikariPool(application), server)
                        : new SimplePool(settings, server)) {
            Connection taken = connectInTransaction(pool);
            FutureTask<Connection> request = new FutureTask<>(() -> connectInTransaction(pool));
            new Thread(request).start();

            assertThatThrownBy(pool::getConnection).isInstanceOf(NoConnectionException.class);
            assertThatThrownBy(pool::getConnection).isInstanceOf(NoConnectionException.class);
            taken.close();

            try (Connection connection = request.get()) {
                assertThat(connection.isClosed()).isFalse();
                new DelegatingDataSource(pool).unwrap(DedicatedPool.class).grow();
                connectInTransaction(pool).close();
            }
        }
    }

    @Test
    void simplePoolReusesItsConnectionsUpToItsSize() throws SQLException {
        try (DedicatedPool pool = new SimplePool(ONE, server)) {
            Connection first = pool.getConnection();
            assertThatThrownBy(pool::getConnection).isInstanceOf(NoConnectionException.class);

            first.close();
            first.close();
            try (Connection second = pool.getConnection()) {
                assertThat(second.isClosed()).isFalse();
                assertThatThrownBy(first::createStatement).isInstanceOf(SQLException.class);
                assertThatThrownBy(pool::getConnection).isInstanceOf(NoConnectionException.class);
            }
            assertThat(server.opened()).isOne();
        }
    }

    @Test
    void simplePoolDropsConnectionsThatAreRetiredOrInATransaction() throws SQLException {
        try (DedicatedPool pool = new SimplePool(ONE, server)) {
            try (Connection connection = pool.getConnection()) {
                connection.setAutoCommit(false);
            }
            try (Connection connection = pool.getConnection()) {
                connection.setAutoCommit(true);
                pool.reconnect();
            }
            pool.getConnection().close();

            assertThat(server.opened()).isEqualTo(3);
        }
    }

    private static Connection connectInTransaction(DedicatedPool pool) throws SQLException {
        BranchScope.Binding binding =
                BranchScope.readOnly(Duration.ofMinutes(1), System::nanoTime).bind();
        try {
            return pool.getConnection();
        } finally {
            binding.close();
        }
    }
}
