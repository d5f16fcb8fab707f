package dev.concordat.verification.pools;

import static org.assertj.core.api.Assertions.assertThat;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.postgresql.core.BaseConnection;

/** Compares the connections of a pool with their initial state. It uses the pool itself, never the starter's wrapper. */
public final class PoolInspector {

    private static final String POSTGRESQL_SESSION = """
            select current_setting('default_transaction_read_only') as default_read_only,
                   current_setting('transaction_read_only') as read_only, current_setting('lock_timeout') as lock_timeout,
                   current_setting('role') as role, current_setting('search_path') as search_path,
                   current_setting('application_name') as application_name,
                   current_setting('synchronous_commit') as synchronous_commit,
                   current_setting('idle_in_transaction_session_timeout') as idle_timeout""";

    private static final String MARIADB_SESSION = "select @@in_transaction, @@autocommit, @@tx_isolation,"
            + " @@tx_read_only, @@innodb_lock_wait_timeout, @@lock_wait_timeout, @@pseudo_slave_mode, database()";

    private final Database database;
    private final DataSource pool;
    private final int size;
    private final Map<String, Object> initial;
    private int writes;

    /** Records the state of a pool that the starter has not used yet. */
    public PoolInspector(Database database, DataSource pool, int size) throws SQLException {
        this.database = database;
        this.pool = pool;
        this.size = size;
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            endValidation(connection);
            this.initial = state(connection);
            statement.execute("create table plain_write (n int)");
            commitIfManual(connection);
        }
    }

    /** Borrows every connection, compares it with its initial state, and stores a row through it. */
    public void assertUnchanged(String after) throws SQLException {
        try (Connection observer = database.connect()) {
            assertUnchanged(after, observer);
        }
    }

    /** Does the same, and counts the stored rows on {@code observer}, a connection outside the pool. */
    public void assertUnchanged(String after, Connection observer) throws SQLException {
        List<Connection> connections = new ArrayList<>();
        List<Map<String, Object>> states = new ArrayList<>();
        try {
            for (int i = 0; i < size; i++) {
                connections.add(pool.getConnection());
            }
            for (Connection connection : connections) {
                endValidation(connection);
                states.add(state(connection));
                try (Statement statement = connection.createStatement()) {
                    writes += statement.executeUpdate("insert into plain_write values (1)");
                }
                // An application relies on the pool's configuration, and does not query the connection's mode.
                if (Boolean.FALSE.equals(initial.get("autoCommit"))) {
                    commitIfManual(connection);
                }
            }
        } finally {
            for (Connection connection : connections) {
                connection.close();
            }
        }
        assertThat(count(observer, "plain_write"))
                .as("plain writes after %s", after)
                .isEqualTo(writes);
        for (Map<String, Object> state : states) {
            assertThat(state).as("a connection after %s", after).containsExactlyEntriesOf(initial);
        }
    }

    /** Counts committed rows on a connection of its own. */
    int count(String from) {
        try (Connection connection = database.connect()) {
            return count(connection, from);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static int count(Connection connection, String from) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select count(*) from " + from)) {
            row.next();
            return row.getInt(1);
        }
    }

    /** A test query leaves a transaction open in these pools. They roll back any other on return. */
    private void endValidation(Connection connection) throws SQLException {
        if (pool instanceof DruidDataSource
                || (pool instanceof HikariDataSource hikari && hikari.getConnectionTestQuery() != null)
                || (pool instanceof BasicDataSource dbcp && dbcp.getValidationQuery() != null)) {
            commitIfManual(connection);
        }
    }

    private static void commitIfManual(Connection connection) throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.commit();
        }
    }

    private static Map<String, Object> state(Connection connection) throws SQLException {
        Map<String, Object> state = new LinkedHashMap<>();
        boolean postgres = connection.isWrapperFor(BaseConnection.class);
        if (postgres) {
            state.put("transaction", connection.unwrap(BaseConnection.class).getTransactionState());
        }
        state.put("autoCommit", connection.getAutoCommit());
        state.put("readOnly", connection.isReadOnly());
        state.put("isolation", connection.getTransactionIsolation());
        state.put("networkTimeout", connection.getNetworkTimeout());
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(postgres ? POSTGRESQL_SESSION : MARIADB_SESSION)) {
            row.next();
            for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                state.put(row.getMetaData().getColumnLabel(i), row.getString(i));
            }
        }
        return state;
    }
}
