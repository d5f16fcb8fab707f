package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.SnapshotSql.Violation;
import dev.concordat.participant.internal.jdbc.mysql.SqlReferences.Name;
import dev.concordat.participant.internal.support.OptOut;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Accepts a query only if all that it uses is known to follow the read view: InnoDB tables, {@link PureFunctions}, and the views
 * and stored functions that consist of those. Caches the catalog for one snapshot. Not thread-safe.
 */
final class QueryInspector {

    private static final String OUTSIDE = ", or run the query in " + OptOut.METHOD;
    private static final Set<String> ACCOUNT_FUNCTIONS =
            Set.of("user", "session_user", "system_user", "current_user", "current_role");
    private static final Set<String> TABLE_TYPES = Set.of("BASE TABLE", "SYSTEM VERSIONED");

    private final Connection session;
    private final Map<List<Object>, List<List<String>>> catalog = new HashMap<>();

    /** What a query depends on, through any views and functions. */
    record Dependencies(Set<Name> tables, Set<Name> functions, Set<String> userVariables, boolean sameAccount) {}

    QueryInspector(Connection session) {
        this.session = session;
    }

    /** @throws Violation if the query may return other data than that of the snapshot */
    Dependencies inspect(String sql, SessionSettings state, boolean sameAccount) throws SQLException {
        SqlReferences query = SqlReferences.of(sql, state.sqlMode());
        if (!query.isPlainQuery()) {
            throw Violation.unversioned("a statement is not a plain query. Run it before or after the read");
        }
        Dependencies found = new Dependencies(new HashSet<>(), new HashSet<>(), new HashSet<>(), sameAccount);
        inspect(query, state.schema(), "", found);
        return found;
    }

    /** {@code through} is empty for the application's own SQL, and otherwise names the view or function. */
    private void inspect(SqlReferences sql, String schema, String through, Dependencies found) throws SQLException {
        if (sql.hasSideEffects()) {
            throw Violation.unversioned("a locking read, procedure or assignment" + through
                    + " would not use the snapshot, as only plain reads of InnoDB tables do. Remove it" + OUTSIDE);
        }
        for (String state : sql.serverState()) {
            if (!SessionSettings.isCopied(state) && !(found.sameAccount() && ACCOUNT_FUNCTIONS.contains(state))) {
                throw notVersioned(state, through);
            }
        }
        found.userVariables().addAll(sql.userVariables());
        for (Name call : sql.calls()) {
            inspectCall(call, schema, through, found);
        }
        for (Name table : sql.tables()) {
            inspectTable(
                    table.in(schema),
                    sql.declaresCommonTable(table) || table.toString().equalsIgnoreCase("dual"),
                    through,
                    found);
        }
    }

    private void inspectCall(Name call, String schema, String through, Dependencies found) throws SQLException {
        boolean unqualified = call.schema().isEmpty();
        Name function = call.in(schema);
        if (unqualified
                && !isStoredFunction(function)
                && (PureFunctions.contains(call.name())
                        || (found.sameAccount()
                                && ACCOUNT_FUNCTIONS.contains(call.name().toLowerCase(Locale.ROOT))))) {
            return;
        }
        List<String> routine = lookUp(
                "select routine_definition, sql_mode from information_schema.routines"
                        + " where routine_type = 'FUNCTION' and routine_schema = ? and routine_name = ?",
                function);
        if (routine.isEmpty()) {
            if (!unqualified || !PureFunctions.isInFamily(call.name())) {
                throw notVersioned(call + "(...)", through);
            }
        } else if (found.functions().add(function)) {
            inspectDefinition("function", function, routine, found);
        }
    }

    /** A word that is built into one product or version may name a stored function in another. */
    private boolean isStoredFunction(Name function) throws SQLException {
        String sql = "select lower(routine_name) from information_schema.routines"
                + " where routine_type = 'FUNCTION' and routine_schema = ?";
        return rows(sql, function.schema()).contains(List.of(function.name().toLowerCase(Locale.ROOT)));
    }

    /** The server rejects the application's own use of a table that the catalog does not list, but not a definer's. */
    private void inspectTable(Name table, boolean mayBeAbsent, String through, Dependencies found) throws SQLException {
        List<String> kind = lookUp(
                "select table_type, engine from information_schema.tables where table_schema = ? and table_name = ?",
                table);
        if (kind.isEmpty()) {
            if (!mayBeAbsent && !through.isEmpty()) {
                throw Violation.unversioned("the engine of '" + table + "'" + through
                        + " is hidden from this user. Grant it SELECT on that table" + OUTSIDE);
            }
            if (!mayBeAbsent) {
                found.tables().add(table);
            }
        } else if (kind.get(0).equals("VIEW")) {
            if (found.tables().add(table)) {
                List<String> view = lookUp(
                        "select view_definition, '' from information_schema.views where table_schema = ? and table_name = ?",
                        table);
                inspectDefinition("view", table, view, found);
            }
        } else if (TABLE_TYPES.contains(kind.get(0)) && kind.get(1).equals("InnoDB")) {
            found.tables().add(table);
        } else if (!kind.get(1).equals("SEQUENCE")) {
            throw Violation.unversioned("'" + table + "'" + through + " (" + kind.get(0) + ", " + kind.get(1)
                    + ") would return current rows, because only InnoDB tables use the snapshot. Convert it" + OUTSIDE);
        }
    }

    private void inspectDefinition(String kind, Name name, List<String> sqlAndMode, Dependencies found)
            throws SQLException {
        if (sqlAndMode.isEmpty() || sqlAndMode.get(0).isEmpty()) {
            throw Violation.unversioned("the definition of " + kind + " '" + name
                    + "' is hidden from this user, so it may read more than InnoDB tables. Grant SHOW VIEW for a view, or"
                    + " make the user the definer of a function" + OUTSIDE);
        }
        inspect(
                SqlReferences.of(sqlAndMode.get(0), sqlAndMode.get(1)),
                name.schema(),
                " in " + kind + " '" + name + "'",
                found);
    }

    private static Violation notVersioned(String expression, String through) {
        return Violation.unversioned(
                expression + through + " is not known to use the snapshot, which covers only plain reads"
                        + " of InnoDB tables. Full-text search, sequences, locks and the state of the server are not covered. Remove it"
                        + OUTSIDE);
    }

    /** Returns the first row, or an empty list. */
    private List<String> lookUp(String sql, Name name) throws SQLException {
        return rows(sql, name.schema(), name.name()).stream().findFirst().orElse(List.of());
    }

    private List<List<String>> rows(String sql, String... parameters) throws SQLException {
        List<Object> key = List.of(sql, List.of(parameters));
        List<List<String>> rows = catalog.get(key);
        if (rows == null) {
            rows = Rows.all(session, sql, parameters);
            catalog.put(key, rows);
        }
        return rows;
    }
}
