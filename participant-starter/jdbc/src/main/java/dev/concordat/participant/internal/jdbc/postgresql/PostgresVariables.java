package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.SessionVariables;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The settings of a PostgreSQL session. */
record PostgresVariables(PostgresDriver driver) implements SessionVariables {

    static final String AUTHORIZATION = "session_authorization";

    private static final Set<String> HELD_SETTINGS = Set.of("application_name", HeldSettings.IDLE_TIMEOUT);

    /** This query can have a named portal itself. */
    private static final String UNFINISHED_WORK = """
            select exists (select from pg_catalog.pg_cursors where name <> '' and statement not like '%pg_cursors%')
              or exists (select from pg_catalog.pg_trigger where tgdeferrable and not tgisinternal and tgrelid = any (array(
                select relation from pg_catalog.pg_locks where pid = pg_catalog.pg_backend_pid() and mode = 'RowExclusiveLock')))
            """;

    /** A policy that depends on a function, or on another relation, may reach any function or view. */
    private static final String POLICY_SETTINGS = """
            with indirect as (
              select from pg_catalog.pg_policy p join pg_catalog.pg_depend d on d.classid = p.tableoid and d.objid = p.oid
              where d.refobjid <> p.polrelid),
            code (text) as (
              select concat(qual, ' ', with_check) from pg_catalog.pg_policies
              union all
              select pg_catalog.pg_get_functiondef(oid) from pg_catalog.pg_proc
              where oid >= 16384 and prokind = 'f' and prorettype <> 'trigger'::regtype and exists (table indirect)
              union all
              select pg_catalog.pg_get_viewdef(oid) from pg_catalog.pg_class
              where oid >= 16384 and relkind = 'v' and exists (table indirect))
            select distinct lower(found[1]) from code,
              regexp_matches(text, 'current_setting[[:space:](]+''([[:alnum:]_]+[.][[:alnum:]_.]+)', 'gi') found
            """;

    @Override
    public Set<String> readByPolicies(Connection connection) throws SQLException {
        return driver.query(connection, POLICY_SETTINGS, rows -> {
            Set<String> names = new HashSet<>();
            while (rows.next()) {
                names.add(rows.getString(1));
            }
            return names;
        });
    }

    @Override
    public boolean isCustom(String name) {
        return name.contains(".") && !name.startsWith("@");
    }

    @Override
    public boolean selectsSchemaOrRole(String name) {
        return name.equals(AUTHORIZATION) || SessionVariables.super.selectsSchemaOrRole(name);
    }

    @Override
    public boolean areTransactional() {
        return true;
    }

    /** A custom setting is null until its first use in a session, and empty after a reset. */
    @Override
    public Map<String, String> read(Connection connection, Set<String> names) throws SQLException {
        String sql = names.stream()
                .map(name -> "pg_catalog.quote_literal(coalesce(pg_catalog.current_setting('" + name + "', true), ''))")
                .collect(Collectors.joining(", ", "select ", ""));
        return driver.query(connection, sql, row -> {
            row.next();
            Map<String, String> values = new HashMap<>();
            for (String name : names) {
                values.put(name, row.getString(values.size() + 1));
            }
            return values;
        });
    }

    @Override
    public void write(Connection connection, Map<String, String> values) throws SQLException {
        Sql.execute(connection, sql(values, false));
    }

    @Override
    public void writeInHeld(Connection connection, Map<String, String> values) throws SQLException {
        Map<String, String> others = new HashMap<>(values);
        others.keySet().removeAll(HELD_SETTINGS);
        driver.markUsed();
        Sql.execute(connection, sql(others, true));
    }

    @Override
    public boolean hasUnfinishedWork(Connection connection) throws SQLException {
        return Sql.query(connection, UNFINISHED_WORK, row -> row.next() && row.getBoolean(1));
    }

    private static String sql(Map<String, String> values, boolean local) {
        // Only SET makes the driver drop the statements that it has prepared for the other schema.
        String prefix = values.containsKey(SCHEMA) ? "set " + (local ? "local " : "") + "search_path to default; " : "";
        return values.keySet().stream()
                // A change of the authorization resets the role.
                .sorted(Comparator.comparing(name -> !name.equals(AUTHORIZATION)))
                .map(name -> "pg_catalog.set_config('" + name + "', " + values.get(name) + ", " + local + ")")
                .collect(Collectors.joining(", ", prefix + "select ", ""));
    }
}
