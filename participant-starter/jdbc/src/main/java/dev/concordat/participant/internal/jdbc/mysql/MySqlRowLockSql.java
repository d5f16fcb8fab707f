package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.RowLockSql;
import dev.concordat.participant.internal.jdbc.dialect.RowVersions;
import dev.concordat.participant.internal.jdbc.dialect.SqlSyntax;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.PreparedStatementSetter;
import org.springframework.jdbc.core.ResultSetExtractor;

final class MySqlRowLockSql implements RowLockSql {

    private static final SqlSyntax SYNTAX = new SqlSyntax(
            '`',
            true,
            true,
            Set.of(),
            Set.of("now", "sysdate", "curdate", "utc_timestamp", "utc_date", "utc_time", "unix_timestamp"));

    private static final String OWN_TRIGGER_PRIVILEGE =
            "privilege_type = 'TRIGGER' and replace(grantee, char(39 using ascii), '') = current_user()";

    /** The server hides triggers from a user without the privilege. One that comes from a role is not listed, so it counts as missing. */
    private static final String HIDDEN_TRIGGERS = "select '" + ANY_NAME + "', 'TRIGGER' from dual"
            + " where not exists (select 1 from information_schema.user_privileges where " + OWN_TRIGGER_PRIVILEGE + ")"
            + " and not exists (select 1 from information_schema.schema_privileges where " + OWN_TRIGGER_PRIVILEGE
            + " and %s like table_schema)";

    /**
     * The server shows only the objects for which the user has a privilege. An equality saves MariaDB from opening every schema,
     * and MySQL's names have different collations.
     */
    private static final List<String> TRAITS = List.of(
            HIDDEN_TRIGGERS,
            "select convert(lower(table_name) using utf8mb4), 'VIEW' from information_schema.views where table_schema = %s",
            "select convert(lower(event_object_table) using utf8mb4), 'TRIGGER' from information_schema.triggers where event_object_schema = %s",
            "select convert(lower(routine_name) using utf8mb4), 'FUNCTION' from information_schema.routines where routine_schema = %s",
            "select convert(lower(table_name) using utf8mb4), 'CASCADE' from information_schema.referential_constraints where (update_rule not in"
                    + " ('RESTRICT', 'NO ACTION') or delete_rule not in ('RESTRICT', 'NO ACTION')) and constraint_schema = %s");

    @Override
    public SqlSyntax syntax() {
        return SYNTAX;
    }

    /** Connector/J would query the user's name. */
    @Override
    public String address(Connection connection) throws SQLException {
        return connection.getMetaData().getURL();
    }

    /** InnoDB locks the rows in the order of the index. */
    @Override
    public String lockClause() {
        return " for update";
    }

    @Override
    public boolean readsBehindLocks() {
        return true;
    }

    /** MariaDB reports that with {@code innodb_snapshot_isolation}. */
    @Override
    public boolean isChangedSinceSnapshot(SQLException failure) {
        return failure.getErrorCode() == MySqlErrors.RECORD_CHANGED;
    }

    /** A rejected statement leaves its transaction usable, so it needs no trial. */
    @Override
    public <T> Optional<T> tryQuery(
            Connection connection,
            @Nullable String trial,
            String sql,
            PreparedStatementSetter setter,
            ResultSetExtractor<T> extractor)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            setter.setValues(statement);
            return Optional.of(extractor.extractData(statement.executeQuery()));
        } catch (SQLException e) {
            if (String.valueOf(e.getSQLState()).startsWith("42")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** InnoDB does not reveal a row's writer. */
    @Override
    public Optional<RowVersions> versions() {
        return Optional.empty();
    }

    @Override
    public Lookup traits(Set<String> names, Set<String> schemas) {
        StringJoiner sql = new StringJoiner(" union all ");
        List<String> arguments = new ArrayList<>();
        for (String query : TRAITS) {
            sql.add(query.formatted("database()"));
            schemas.forEach(schema -> sql.add(query.formatted("?")));
            arguments.addAll(schemas);
        }
        return new Lookup(sql.toString(), arguments);
    }
}
