package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.jdbc.dialect.MissingFenceException;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the fence table if it is missing, and leaves an existing table unchanged, however it was created. Several
 * instances may do so concurrently. Thread-safe.
 */
final class PostgresFenceSchema {

    private static final Logger LOG = LoggerFactory.getLogger(PostgresFenceSchema.class);

    /** FOR ALL TABLES and FOR TABLES IN SCHEMA; a publication that lists the table does so on purpose. */
    private static final String PUBLICATIONS = """
            select p.pubname, t.schemaname
              from pg_catalog.pg_publication p
              join pg_catalog.pg_publication_tables t on t.pubname = p.pubname
              join pg_catalog.pg_class c on c.relname = t.tablename
              join pg_catalog.pg_namespace n on n.oid = c.relnamespace and n.nspname = t.schemaname
             where c.oid = pg_catalog.to_regclass('concordat_fence') and (p.pubinsert or p.pubdelete or p.pubtruncate)
               and not exists (select from pg_catalog.pg_publication_rel r where r.prpubid = p.oid and r.prrelid = c.oid)
             order by p.pubname
            """;

    /** Flyway ignores the objects of extensions. A role that cannot create the table must learn that at startup. */
    private static final String EMPTY = """
            select pg_catalog.has_schema_privilege(current_schema(), 'create')
               and pg_catalog.to_regclass('concordat_fence') is null
               and not exists (
                 select from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = c.relnamespace
                 where n.nspname = current_schema() and c.relkind in ('r', 'p', 'v', 'm', 'f', 'S')
                   and not exists (select from pg_catalog.pg_depend d
                                   where d.classid = c.tableoid and d.objid = c.oid and d.deptype = 'e'))
            """;

    /** The location of the SQL script in the migrations jar. */
    static final String SCRIPT = "db/participant/V1__concordat_fence.sql";

    /** Key of the advisory lock that serializes table creation in each database; the value is arbitrary. */
    private static final long LOCK = 0x636f_6e63_6f72_6461L;

    private static final int ATTEMPTS = 5;
    private static final String NO_SCHEMA = "3F000";

    /** SQLSTATEs that mean that another session, which does not use the lock, created the table concurrently. */
    private static final Set<String> CONCURRENT_CREATE_STATES = Set.of("23505", "42P07", "42710", "55P03", "40P01");

    private final DataSource dataSource;

    /** The connections must use the role that will write the rows, and may be in auto-commit mode. */
    PostgresFenceSchema(DataSource dataSource) {
        this.dataSource = dataSource;
    }

    /** Returns the statements that create the table. */
    static String sql() {
        return Sql.script(SCRIPT);
    }

    boolean isEmpty() throws SQLException {
        try (Connection connection = dataSource.getConnection()) {
            return Sql.query(connection, EMPTY, row -> row.next() && row.getBoolean(1));
        }
    }

    /**
     * Creates the table in the first schema of the search path, unless a schema on the path already has it.
     *
     * @throws MissingFenceException if this role cannot create it; the exception has the SQL to run instead
     * @throws SQLException if the database cannot be queried
     */
    boolean ensure() throws SQLException {
        try (Connection connection = dataSource.getConnection()) {
            for (int attempt = 1; ; attempt++) {
                if (isPresent(connection)) {
                    return false;
                }
                try {
                    create(connection);
                    return true;
                } catch (SQLException e) {
                    throwIfPermanent(connection, e);
                    if (attempt == ATTEMPTS || !CONCURRENT_CREATE_STATES.contains(e.getSQLState())) {
                        throw e;
                    }
                }
            }
        }
    }

    /**
     * Warns of logical replication publications that include the table without naming it. A subscriber that lacks the
     * table stops applying all changes at the first fence row; whether it has the table cannot be seen from here.
     */
    void warnOfPublications() {
        IndependentJdbc.of(dataSource).query(PUBLICATIONS, row -> {
            LOG.warn(
                    "A publication includes the table concordat_fence. A subscriber without that table stops"
                            + " replicating at the first global transaction, and its slot retains WAL. Create the"
                            + " table on every subscriber, or publish a list of tables, publication={}, sql={}",
                    row.getString("pubname"),
                    createTableSql(FenceLocation.inSchema(row.getString("schemaname"))));
        });
    }

    /** The script's CREATE TABLE statement on one line. */
    private static String createTableSql(FenceTable table) {
        String script = sql();
        int start = script.indexOf("create table");
        return script.substring(start, script.indexOf(';', start) + 1)
                .replaceAll("\\s+", " ")
                .replace(FenceTable.NAME, table.name());
    }

    private static boolean isPresent(Connection connection) throws SQLException {
        return "t".equals(queryString(connection, "select to_regclass('" + FenceTable.NAME + "') is not null"));
    }

    /** Creates the table atomically, one instance at a time. */
    private static void create(Connection connection) throws SQLException {
        BorrowedConnection.inTransaction(connection, () -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("set local lock_timeout = '10s'; select pg_advisory_xact_lock(" + LOCK + ")");
                return !isPresent(connection) && statement.execute(sql());
            }
        });
    }

    private static void throwIfPermanent(Connection connection, SQLException e) throws SQLException {
        String state = String.valueOf(e.getSQLState());
        if (state.equals(PostgresStates.INSUFFICIENT_PRIVILEGE)
                || state.equals(NO_SCHEMA)
                || state.equals(SqlStates.READ_ONLY_TRANSACTION)) {
            String role = queryString(connection, "select current_user");
            String schema = queryString(connection, "select current_schema()");
            String path = schema.isEmpty() ? "" : "set search_path = " + PrepareRole.quoted(schema) + ";\n";
            String remedy = path + sql().strip() + "\ngrant select, insert, delete on " + FenceTable.NAME + " to "
                    + PrepareRole.quoted(role) + ";\n";
            throw new MissingFenceException(role, remedy, e);
        }
    }

    private static String queryString(Connection connection, String query) throws SQLException {
        return Sql.query(connection, query, row -> row.next() && row.getString(1) != null ? row.getString(1) : "");
    }
}
