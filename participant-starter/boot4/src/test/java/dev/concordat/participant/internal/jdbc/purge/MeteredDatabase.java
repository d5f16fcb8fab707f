package dev.concordat.participant.internal.jdbc.purge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.init.ScriptUtils;

/** One session on a new database with the released tables, and the server's counters of what that session reads and sends. */
public final class MeteredDatabase implements AutoCloseable {

    /** The products. MySQL's driver is the one that sends a JDBC batch row by row. */
    public enum Product {
        POSTGRESQL,
        MYSQL
    }

    /** The rows that the server has read, and the statements that it has received. */
    private record Cost(long rows, long statements) {}

    /** A generous limit for the rows that one batch reads, and far below the size of the tests' tables. */
    private static final int MAX_ROWS = 15_000;

    /** A generous limit for the statements of one batch, and far below its number of rows. */
    private static final int MAX_STATEMENTS = 30;

    /** The SQL for an old transaction id that is ordered by {@code n}. */
    public static final String ID = "lpad(concat(n), 26, '0')";

    private static final Set<String> TRANSACTION_CONTROL = Set.of("commit", "setAutoCommit", "setTransactionIsolation");

    public final Database database;
    public final DataSource dataSource;
    public final JdbcTemplate jdbc;
    private final boolean postgres;
    private final Connection connection;
    private long postgresStatements;

    public MeteredDatabase(Product product) throws SQLException {
        postgres = product == Product.POSTGRESQL;
        database = postgres
                ? PostgresServer.shared().createDatabase()
                : MySqlDriver.MYSQL.of(MySqlServer.shared().createDatabase());
        connection = database.connect();
        String folder = postgres ? "postgresql" : "mysql";
        run((postgres ? "participant" : "participant-mysql") + "/V1__concordat_fence.sql");
        run("tcc/" + folder + "/R__concordat_tcc.sql");
        run("idempotency/" + folder + "/R__concordat_idempotency.sql");
        dataSource = new SingleConnectionDataSource(postgres ? inOneTransaction() : connection, true);
        jdbc = new JdbcTemplate(dataSource);
    }

    private void run(String script) {
        ScriptUtils.executeSqlScript(connection, new ClassPathResource("db/" + script));
    }

    /** PostgreSQL's counters are exact only within a transaction. */
    private Connection inOneTransaction() throws SQLException {
        connection.setAutoCommit(false);
        ProxyFactory proxy = new ProxyFactory(Connection.class, (MethodInterceptor) call -> {
            String method = call.getMethod().getName();
            postgresStatements += method.endsWith("Statement") ? 1 : 0;
            if (method.equals("getAutoCommit")) {
                return true;
            }
            return TRANSACTION_CONTROL.contains(method) ? null : call.proceed();
        });
        proxy.setTarget(connection);
        return (Connection) proxy.getProxy();
    }

    /** Returns the SQL for the time that many days ago. */
    public String daysAgo(int days) {
        return (postgres ? "now()" : "utc_timestamp(6)") + " - interval '" + days + "' day";
    }

    /** Inserts {@code count} rows, at most 100,000. Their values may use the number {@code n}, which begins at {@code first}. */
    public void insert(String tableAndColumns, String values, int first, int count) {
        String digit = "(select 0 d union all select 1 union all select 2 union all select 3 union all select 4"
                + " union all select 5 union all select 6 union all select 7 union all select 8 union all select 9)";
        jdbc.update(
                ("insert into %1$s select %2$s from (select %3$d + a.d + 10 * b.d + 100 * c.d + 1000 * e.d + 10000 * f.d as n"
                                + " from %4$s a, %4$s b, %4$s c, %4$s e, %4$s f) numbers where n < %5$d order by n")
                        .formatted(tableAndColumns, values, first, digit, first + count));
    }

    /** Inserts work rows into the fence table, all with the same timestamp. */
    public void insertFenceRows(String participant, int days, int first, int count) {
        insert(
                "concordat_fence",
                ID + ", '1', '" + participant + "', 'work', 'concordat', " + daysAgo(days),
                first,
                count);
    }

    public long count(String table, String participant) {
        return number("select count(*) from " + table + " where participant = '" + participant + "'");
    }

    /** Runs one pass, and checks the cost of each batch. Returns the rows that the pass has read. */
    public long runPass(Purge<?> purge) {
        long rows = 0;
        Duration pause;
        do {
            Cost before = counters();
            pause = purge.step();
            Cost after = counters();
            assertThat(after.rows() - before.rows()).as("rows read by a batch").isLessThan(MAX_ROWS);
            assertThat(after.statements() - before.statements())
                    .as("statements of a batch")
                    .isLessThan(MAX_STATEMENTS);
            rows += after.rows() - before.rows();
        } while (!pause.equals(purge.interval()));
        return rows;
    }

    private Cost counters() {
        if (postgres) {
            return new Cost(
                    number(
                            "select sum(pg_stat_get_xact_tuples_returned(oid)) from pg_class where relname like 'concordat%'"),
                    postgresStatements);
        }
        return new Cost(status("Handler_read%") + status("Handler_icp_attempts"), status("Questions"));
    }

    private long status(String pattern) {
        return jdbc.query("show session status like '" + pattern + "'", (row, number) -> row.getLong(2)).stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private long number(String sql) {
        return Objects.requireNonNull(jdbc.queryForObject(sql, Long.class));
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
