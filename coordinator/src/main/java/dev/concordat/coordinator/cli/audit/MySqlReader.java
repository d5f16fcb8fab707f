package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.BranchName;
import dev.concordat.coordinator.cli.audit.rules.DatabaseReading;
import dev.concordat.coordinator.cli.audit.rules.MySqlServerReading;
import dev.concordat.coordinator.cli.audit.rules.PreparedBranch;
import dev.concordat.coordinator.cli.audit.rules.ServerReading;
import dev.concordat.coordinator.cli.client.Secrets;
import dev.concordat.protocol.internal.MySqlReplication;
import dev.concordat.protocol.internal.ReplicationRisk;
import dev.concordat.protocol.internal.XaName;
import dev.concordat.protocol.internal.XaNames;
import dev.concordat.protocol.internal.XaTimeouts;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** Reads MySQL and MariaDB, both through the MariaDB driver. */
final class MySqlReader implements ProductReader {

    private static final int NO_SUCH_TABLE = 1146;
    private static final int TABLE_DENIED = 1142;

    private static final String SERVER = """
            select concat(@@hostname, ':', @@port, @@datadir), @@innodb_flush_log_at_trx_commit in (1, 3),
                   @@log_bin = 0 or @@sync_binlog = 1
            """;

    @Override
    public Connection connect(DatabaseUrl url, @Nullable String user, Secrets secrets) throws SQLException {
        Properties properties = new Properties();
        if (user != null) {
            properties.setProperty("user", user);
        }
        String password = secrets.mySqlPassword() != null ? secrets.mySqlPassword() : secrets.password();
        if (password != null) {
            properties.setProperty("password", password);
        }
        properties.setProperty("connectTimeout", "10000");
        properties.setProperty("socketTimeout", "60000");
        String address =
                url.url().replaceFirst("^jdbc:mysql:", "jdbc:mariadb:").replaceFirst("(?i)sslMode=PREFERRED", "");
        if (!address.equals(url.url()) && !address.matches("(?i).*[?&](sslMode|useSsl)=.*")) {
            // As Connector/J does by default: TLS if the server offers it. MySQL's default authentication needs it.
            try {
                Properties encrypted = new Properties();
                encrypted.putAll(properties);
                encrypted.setProperty("sslMode", "trust");
                return DriverManager.getConnection(address, encrypted);
            } catch (SQLException e) {
                if (!String.valueOf(e.getMessage()).contains("ssl not enabled")) {
                    throw e;
                }
            }
        }
        return DriverManager.getConnection(address, properties);
    }

    @Override
    public void setStatementTimeout(Connection connection) throws SQLException {
        boolean isMariaDb = connection.getMetaData().getDatabaseProductVersion().contains("MariaDB");
        Queries.execute(
                connection,
                isMariaDb ? "set session max_statement_time = 30" : "set session max_execution_time = 30000");
    }

    @Override
    public boolean isStandby(Connection connection) throws SQLException {
        return Queries.isTrue(
                connection,
                "select concat(@@read_only) not in ('0', 'OFF') or concat(@@innodb_read_only) not in ('0', 'OFF')");
    }

    /** An XID holds only hashes of its owner and no time. The branch's fence row has them, and can be read uncommitted. */
    @Override
    public PreparedList prepared(Connection connection, String database, int limit) throws SQLException {
        List<PreparedBranch> prepared = new ArrayList<>();
        if (hasFence(connection)) {
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            for (XaName xid : recover(connection)) {
                branch(connection, database, xid).ifPresent(prepared::add);
            }
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        }
        prepared.sort(Comparator.comparing(PreparedBranch::age).reversed());
        return new PreparedList(prepared.stream().limit(limit).toList(), List.of(), prepared.size() > limit);
    }

    /** {@code XA RECOVER} lists the transactions of all schemas. */
    private static List<XaName> recover(Connection connection) throws SQLException {
        List<XaName> found = Queries.list(
                connection,
                "xa recover",
                row -> XaName.read(row.getBytes("data"), row.getInt("gtrid_length"), row.getLong("formatID")));
        found.removeIf(
                xid -> !xid.qualifier().startsWith(XaNames.PREFIX) || !xid.key().matches("\\w{26}:[\\w.-]{1,32}"));
        return found;
    }

    private Optional<PreparedBranch> branch(Connection connection, String database, XaName xid) throws SQLException {
        String[] key = xid.key().split(":", 2);
        String sql = "select participant, coordinator, database(), " + ageMillis() + ", " + XaTimeouts.STORED_CODE
                + " from concordat_fence where transaction_id = ? and branch = ?";
        Queries.RowMapper<Optional<PreparedBranch>> ifOwn = Queries.validating("concordat_fence", database, row -> {
            if (!XaNames.qualifier(row.getString(1), row.getString(3), row.getString(2))
                    .equals(xid.qualifier())) {
                return Optional.empty();
            }
            return Optional.of(new PreparedBranch(
                    database,
                    row.getString(2),
                    BranchName.of(key[0], key[1], row.getString(1)),
                    xid.timeout(row.getInt(5)),
                    Duration.ofMillis(row.getLong(4)),
                    List.of(),
                    null,
                    xid.sql(),
                    null));
        });
        return Queries.list(connection, sql, ifOwn, key[0], key[1]).stream()
                .flatMap(Optional::stream)
                .findFirst();
    }

    @Override
    public ServerReading server(Connection connection) throws SQLException {
        List<ReplicationRisk> risks = replication(connection).risks(() -> mayHaveRegisteredReplicas(connection));
        return Queries.one(
                connection,
                SERVER,
                row -> new MySqlServerReading(row.getString(1), row.getBoolean(2), row.getBoolean(3), risks));
    }

    private static boolean mayHaveRegisteredReplicas(Connection connection) {
        try {
            return !Queries.list(connection, MySqlReplication.REGISTERED, row -> true)
                    .isEmpty();
        } catch (SQLException privilegeMissing) {
            return true;
        }
    }

    private static MySqlReplication replication(Connection connection) throws SQLException {
        Map<String, String> values = new HashMap<>();
        for (String query : MySqlReplication.QUERIES) {
            Queries.list(
                            connection,
                            query,
                            row -> Map.entry(row.getString(1).toLowerCase(Locale.ROOT), row.getString(2)))
                    .forEach(variable -> values.put(variable.getKey(), variable.getValue()));
        }
        List<String> commands = Queries.list(connection, "show processlist", row -> row.getString("Command"));
        return new MySqlReplication(values, commands.stream().anyMatch(MySqlReplication::isReplicaSession));
    }

    @Override
    public boolean hasFence(Connection connection) throws SQLException {
        return exists(connection, "concordat_fence");
    }

    /** The server does not reveal whether a table exists that the user may not read. */
    @Override
    public DatabaseReading.TableAccess access(Connection connection, String table) throws SQLException {
        try {
            return exists(connection, table) ? DatabaseReading.TableAccess.READ : DatabaseReading.TableAccess.ABSENT;
        } catch (SQLException e) {
            if (e.getErrorCode() == TABLE_DENIED) {
                return DatabaseReading.TableAccess.UNREADABLE;
            }
            throw e;
        }
    }

    private static boolean exists(Connection connection, String table) throws SQLException {
        try {
            return Queries.isTrue(connection, "select count(*) = 0 from " + table + " where 1 = 0");
        } catch (SQLException e) {
            if (e.getErrorCode() == NO_SUCH_TABLE) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public String secondsAgo() {
        return "utc_timestamp(6) - interval ? second";
    }

    @Override
    public String ageMillis() {
        return "greatest(0, timestampdiff(microsecond, created_at, utc_timestamp(6)) div 1000)";
    }

    @Override
    public String epochMillis(String timestamp) {
        return "timestampdiff(microsecond, '1970-01-01', " + timestamp + ") div 1000";
    }

    @Override
    public Optional<String> remedy(SQLException e) {
        return Optional.ofNullable(
                switch (e.getErrorCode()) {
                    case 1045, 1698 ->
                        "Name the user by --user or in the URL, and put its password into the environment as "
                                + Secrets.MYSQL_PASSWORD;
                    case 1044, TABLE_DENIED -> "Grant it: GRANT SELECT ON the_database.* TO the user";
                    case 1049 -> "Name an existing database";
                    case 1227, 1401 -> "Grant it: GRANT XA_RECOVER_ADMIN ON *.* TO the user";
                    case 1969, 3024 -> DatabaseFailure.TOO_SLOW;
                    default -> null;
                });
    }

    @Override
    public String insertIfAbsent(String rest) {
        return "INSERT IGNORE INTO " + rest;
    }

    /** A table scan would wait for the rows of prepared branches. */
    @Override
    public String finishHeld(boolean commit) {
        String table = "concordat_outbox FORCE INDEX (concordat_outbox_held_by)";
        return commit ? "UPDATE " + table + " SET held_by = NULL" : "DELETE concordat_outbox FROM " + table;
    }
}
