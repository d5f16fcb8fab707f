package dev.concordat.outbox.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.outbox.internal.Message;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests that the rows read for one batch do not grow with the backlog, even if the statistics show an empty table. */
@Tag("slow")
class BacklogScanIT {

    private static final int BACKLOG = 10_000;
    private static final int BATCH = 100;
    private static final RelayQueue.Exclusions NONE = new RelayQueue.Exclusions(Set.of(), Set.of());

    /** Enough for the driver to prepare the query, and for PostgreSQL to cache its plan. */
    private static final int IDLE_POLLS = 20;

    @Test
    void postgresReadsOnlyTheBatch() throws SQLException {
        assertReadsOnlyTheBatch(
                PostgresServer.shared().createDatabase(),
                "vacuum analyze ",
                jdbc -> sum(jdbc, "select seq_tup_read + idx_tup_fetch as value from pg_stat_xact_user_tables"));
    }

    @Test
    void mariaDbReadsOnlyTheBatch() throws SQLException {
        assertReadsOnlyTheBatch(
                MySqlServer.shared().createDatabase(),
                "analyze table ",
                jdbc -> sum(jdbc, "show session status like 'Handler_read%'"));
    }

    /** Connector/J sends a JDBC batch row by row. */
    @Test
    void mariaDbDeletesABatchInOneStatementWithoutWaitingForOtherRows() throws SQLException {
        Database database = MySqlDriver.MYSQL.of(MySqlServer.shared().createDatabase());
        try (Connection connection = database.connect();
                Connection branch = database.connect()) {
            OutboxTable table = OutboxTable.locate(connection, "shop", true);
            JdbcTemplate jdbc = OutboxTable.jdbc(connection);
            OutboxTable.insert(connection, table.name(), table.owner(), messages(BATCH), null, Duration.ZERO);
            branch.setAutoCommit(false);
            OutboxTable.insert(branch, table.name(), table.owner(), messages(1), null, Duration.ZERO);
            List<Long> ids = jdbc.query("select id from " + table.name(), (row, number) -> row.getLong(1));
            long before = sum(jdbc, "show session status like 'Questions'");

            table.delete(jdbc, ids);

            assertThat(sum(jdbc, "show session status like 'Questions'") - before)
                    .isLessThan(5);
            assertThat(jdbc.queryForList("select id from " + table.name())).isEmpty();
        }
    }

    private static List<Message> messages(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Message("m" + i, "kafka", "orders", null, i % 2, "{}", new byte[200]))
                .toList();
    }

    private static void assertReadsOnlyTheBatch(
            Database database, String analyze, ToLongFunction<JdbcTemplate> rowsRead) throws SQLException {
        try (Connection connection = database.connect()) {
            OutboxTable table = OutboxTable.locate(connection, "shop", true);
            JdbcTemplate jdbc = OutboxTable.jdbc(connection);
            jdbc.execute(analyze + table.name());
            for (int poll = 0; poll < IDLE_POLLS; poll++) {
                assertThat(new RelayQueue(table, "kafka", connection)
                                .next(BATCH, NONE)
                                .entries())
                        .isEmpty();
            }
            connection.setAutoCommit(false);
            OutboxTable.insert(connection, table.name(), table.owner(), messages(BACKLOG), null, Duration.ZERO);
            connection.commit();

            long before = rowsRead.applyAsLong(jdbc);

            assertThat(new RelayQueue(table, "kafka", connection)
                            .next(BATCH, NONE)
                            .entries())
                    .hasSize(BATCH);

            assertThat(rowsRead.applyAsLong(jdbc) - before).isBetween((long) BATCH, 5L * BATCH);
        }
    }

    private static long sum(JdbcTemplate jdbc, String sql) {
        return jdbc.query(sql, (row, number) -> row.getLong("value")).stream()
                .mapToLong(Long::longValue)
                .sum();
    }
}
