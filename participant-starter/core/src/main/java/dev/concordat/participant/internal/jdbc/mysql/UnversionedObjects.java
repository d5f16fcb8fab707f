package dev.concordat.participant.internal.jdbc.mysql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the objects that ignore an InnoDB read view: tables of other engines, routines with locking reads, and the views and routines
 * that use those. Names are in lower case.
 */
final class UnversionedObjects {

    static final Pattern LOCKING_READ =
            Pattern.compile("\\b(?:for\\s+(?:update|share)|lock\\s+in\\s+share\\s+mode)\\b", Pattern.CASE_INSENSITIVE);

    private static final String NAME = "(?:`[^`]+`|[\\p{L}\\p{N}_$]++)";

    /** A name with its qualifiers, or punctuation. Group 1 is the last part. */
    private static final Pattern TOKEN = Pattern.compile("(?:" + NAME + "\\s*\\.\\s*)*(" + NAME + "|[(),])");

    private static final Set<String> BEFORE_TABLE = Set.of("from", "join", "straight_join", "table", "call");
    private static final Set<String> BEFORE_COLUMNS = Set.of("select", "where", "group", "order", "having");

    private UnversionedObjects() {}

    private record Definition(String name, String sql) {}

    static Set<String> list(Connection connection) throws SQLException {
        Set<String> names = new HashSet<>();
        query(
                        connection,
                        "select table_name, '' from information_schema.tables where table_schema = database() and "
                                + TableEngines.NON_TRANSACTIONAL)
                .forEach(table -> names.add(table.name()));
        List<Definition> definitions = query(
                connection,
                "select routine_name, routine_definition from information_schema.routines where routine_schema = database()");
        definitions.stream()
                .filter(routine -> LOCKING_READ.matcher(routine.sql()).find())
                .forEach(routine -> names.add(routine.name()));
        if (!names.isEmpty()) {
            definitions.addAll(
                    query(
                            connection,
                            "select table_name, view_definition from information_schema.views where table_schema = database()"));
        }
        List<String> dependents;
        do {
            dependents = definitions.stream()
                    .filter(each -> findReference(each.sql(), names).isPresent())
                    .map(Definition::name)
                    .toList();
        } while (names.addAll(dependents));
        return names;
    }

    private static List<Definition> query(Connection connection, String sql) throws SQLException {
        List<Definition> definitions = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                definitions.add(new Definition(
                        rows.getString(1).toLowerCase(Locale.ROOT), Objects.requireNonNullElse(rows.getString(2), "")));
            }
        }
        return definitions;
    }

    static Optional<String> findReference(String sql, Set<String> names) {
        return names.isEmpty()
                ? Optional.empty()
                : SqlScanner.statements(sql).stream()
                        .flatMap(statement -> references(statement).stream())
                        .map(name -> name.replace("`", ""))
                        .filter(names::contains)
                        .findFirst();
    }

    /** Returns the tokens in the position of a table or a function, so that a column may have the name of a table. */
    private static List<String> references(String statement) {
        List<String> references = new ArrayList<>();
        Deque<Boolean> enclosing = new ArrayDeque<>();
        boolean inFrom = false;
        String previous = "";
        for (Matcher tokens = TOKEN.matcher(statement.toLowerCase(Locale.ROOT)); tokens.find(); ) {
            String token = tokens.group(1);
            boolean isTable =
                    BEFORE_TABLE.contains(previous) || (inFrom && (previous.equals(",") || previous.equals("(")));
            if (token.equals("(")) {
                references.add(previous);
                enclosing.push(inFrom);
                inFrom = isTable;
            } else if (token.equals(")")) {
                inFrom = Boolean.TRUE.equals(enclosing.poll());
            } else if (BEFORE_COLUMNS.contains(tokens.group())) {
                inFrom = false;
            } else if (isTable) {
                references.add(token);
            }
            inFrom |= token.equals("from");
            previous = token;
        }
        return references;
    }
}
