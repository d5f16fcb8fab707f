package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.DatabaseReading;
import dev.concordat.coordinator.cli.audit.rules.PostgresServerReading;
import dev.concordat.coordinator.cli.audit.rules.PreparedBranch;
import dev.concordat.coordinator.cli.audit.rules.ServerReading;
import dev.concordat.coordinator.cli.client.Secrets;
import dev.concordat.protocol.internal.PostgresReplication;
import dev.concordat.protocol.internal.ReplicationRisk;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** Reads PostgreSQL's catalogs. */
final class PostgresReader implements ProductReader {

    private static final int MAX_TABLES = 5;

    static final String SERVER = """
            select coalesce(host(inet_server_addr()), 'local') || ':' || coalesce(inet_server_port(), 0) as address,
                   pg_postmaster_start_time() as started,
                   current_setting('fsync') = 'on' as fsync,
                   current_setting('full_page_writes') = 'on' as full_page_writes,
                   current_setting('synchronous_commit') as synchronous_commit,
                   current_setting('max_prepared_transactions')::int as slots,
                   (select count(*) from pg_prepared_xacts)::int as used,
                   (select coalesce(max(age(transaction)), 0) from pg_prepared_xacts)::bigint as oldest,
                   current_setting('autovacuum_freeze_max_age')::bigint as freeze
            """;

    /** A prepared transaction's locks have no process, so their holder is identified by the lock on its own xid. */
    static final String PREPARED = """
            with held as (select * from pg_locks where pid is null),
            locked as (
              select held.virtualtransaction as holder, array_agg(distinct held.relation::regclass::text) as tables
              from held join pg_class c on c.oid = held.relation and c.relkind in ('r', 'p')
              where held.database = (select oid from pg_database where datname = current_database())
              group by held.virtualtransaction)
            select p.gid, greatest(0, extract(epoch from clock_timestamp() - p.prepared) * 1000)::bigint as age,
                   coalesce(locked.tables, '{}') as tables
            from pg_prepared_xacts p
              left join held as own on own.locktype = 'transactionid' and own.transactionid = p.transaction
              left join locked on locked.holder = own.virtualtransaction
            where p.database = current_database() and starts_with(p.gid, ?)
            order by p.prepared
            limit ?
            """;

    @Override
    public Connection connect(DatabaseUrl url, @Nullable String user, Secrets secrets) throws SQLException {
        Properties properties = new Properties();
        if (user != null) {
            properties.setProperty("user", user);
        }
        if (secrets.password() != null) {
            properties.setProperty("password", secrets.password());
        }
        properties.setProperty("ApplicationName", "concordat-audit");
        properties.setProperty("connectTimeout", "10");
        properties.setProperty("loginTimeout", "15");
        properties.setProperty("socketTimeout", "60");
        return DriverManager.getConnection(url.url(), properties);
    }

    @Override
    public void setStatementTimeout(Connection connection) throws SQLException {
        // The driver streams results only inside a transaction.
        connection.setAutoCommit(false);
        Queries.execute(connection, "set local statement_timeout = 30000");
    }

    @Override
    public boolean isStandby(Connection connection) throws SQLException {
        return Queries.isTrue(connection, "select pg_is_in_recovery()");
    }

    @Override
    public PreparedList prepared(Connection connection, String database, int limit) throws SQLException {
        List<PreparedBranch> prepared = new ArrayList<>();
        List<String> unreadable = new ArrayList<>();
        try (PreparedStatement statement = connection.prepareStatement(PREPARED)) {
            statement.setString(1, PreparedBranch.SCHEME);
            statement.setInt(2, limit + 1);
            try (ResultSet row = statement.executeQuery()) {
                while (row.next()) {
                    if (prepared.size() + unreadable.size() == limit) {
                        return new PreparedList(prepared, unreadable, true);
                    }
                    String gid = row.getString("gid");
                    String[] tables = (String[]) row.getArray("tables").getArray();
                    PreparedBranch.parse(
                                    database,
                                    gid,
                                    Duration.ofMillis(row.getLong("age")),
                                    Arrays.stream(tables).limit(MAX_TABLES).toList())
                            .ifPresentOrElse(prepared::add, () -> unreadable.add(gid));
                }
                return new PreparedList(prepared, unreadable, false);
            }
        }
    }

    @Override
    public ServerReading server(Connection connection) throws SQLException {
        Optional<ReplicationRisk> risk = Queries.one(
                connection,
                PostgresReplication.SETTINGS,
                row -> PostgresReplication.diagnose(
                        row.getString("names"),
                        row.getString("level"),
                        row.getBoolean("standbys"),
                        row.getBoolean("idle_slots")));
        return Queries.one(
                connection,
                SERVER,
                row -> new PostgresServerReading(
                        row.getString("address"),
                        row.getTimestamp("started").toInstant(),
                        row.getBoolean("fsync"),
                        row.getBoolean("full_page_writes"),
                        row.getString("synchronous_commit"),
                        row.getInt("slots"),
                        row.getInt("used"),
                        row.getLong("oldest"),
                        row.getLong("freeze"),
                        risk.stream().toList()));
    }

    @Override
    public boolean hasFence(Connection connection) throws SQLException {
        return Queries.isTrue(connection, "select to_regclass('concordat_fence') is not null");
    }

    @Override
    public DatabaseReading.TableAccess access(Connection connection, String table) throws SQLException {
        if (Queries.isTrue(connection, "select to_regclass('" + table + "') is null")) {
            return DatabaseReading.TableAccess.ABSENT;
        }
        return Queries.isTrue(connection, "select has_table_privilege(to_regclass('" + table + "')::oid, 'select')")
                ? DatabaseReading.TableAccess.READ
                : DatabaseReading.TableAccess.UNREADABLE;
    }

    @Override
    public String secondsAgo() {
        return "now() - ? * interval '1 second'";
    }

    @Override
    public String ageMillis() {
        return "greatest(0, extract(epoch from clock_timestamp() - created_at) * 1000)::bigint";
    }

    @Override
    public String epochMillis(String timestamp) {
        return "floor(extract(epoch from " + timestamp + ") * 1000)::bigint";
    }

    @Override
    public Optional<String> remedy(SQLException e) {
        String state = Objects.requireNonNullElse(e.getSQLState(), "");
        if (state.startsWith("28") || state.equals("08004")) {
            return Optional.of("Name the role by --user, and put its password into the environment as "
                    + Secrets.PASSWORD + " or into ~/.pgpass");
        }
        return Optional.ofNullable(
                switch (state) {
                    case "3D000" -> "Name an existing database";
                    case "42501" -> "Grant it: GRANT SELECT ON concordat_fence TO the role";
                    case "57014" -> DatabaseFailure.TOO_SLOW;
                    default -> null;
                });
    }

    @Override
    public String insertIfAbsent(String rest) {
        return "INSERT INTO " + rest + " ON CONFLICT DO NOTHING";
    }

    @Override
    public String finishHeld(boolean commit) {
        return commit ? "UPDATE concordat_outbox SET held_by = NULL" : "DELETE FROM concordat_outbox";
    }
}
