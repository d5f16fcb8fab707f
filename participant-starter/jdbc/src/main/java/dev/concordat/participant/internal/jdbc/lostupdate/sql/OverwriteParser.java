package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Parses the forms of {@code UPDATE} and {@code DELETE} that have an {@link Overwrite}. */
final class OverwriteParser {

    private static final Set<String> UNUSUAL = Set.of("from", "using", "join", "order", "limit", "current", ";");
    private static final Set<String> VARIABLES = Set.of("@", ":=");
    private static final Set<String> MODIFIERS = Set.of("low_priority", "ignore", "quick");

    private OverwriteParser() {}

    /** Returns null for any other form. */
    static @Nullable Overwrite parse(Tokens whole) {
        Tokens statement = whole.slice(0, whole.find(0, Set.of("returning")));
        int where = statement.find(0, Set.of("where"));
        boolean isUpdate = statement.get(0).is("update");
        int keyword = statement.find(0, Set.of(isUpdate ? "set" : "from"));
        Tokens source = isUpdate ? statement.slice(1, keyword) : statement.slice(keyword + 1, where);
        Tokens condition = statement.from(where + 1);
        TableReference table = TableReference.of(source);
        if (table == null
                || !table.rest().isEmpty()
                || statement.get(1).isOneOf(MODIFIERS)
                || whole.has(Set.of(";"))
                || statement.from(keyword + 1).has(UNUSUAL)
                || condition.hasAnywhere(VARIABLES)
                || !Expressions.functions(condition).isEmpty()) {
            return null;
        }
        List<Tokens> assignments =
                isUpdate ? statement.slice(keyword + 1, where).split(Set.of(",")) : List.of();
        return isUpdate && assignments.isEmpty()
                ? null
                : parse(table.table(), source, assignments, Conjunction.of(List.of(condition)), null);
    }

    /** {@code proposed} replaces a reference to an upsert's new row with its value, and is null for other statements. */
    static @Nullable Overwrite parse(
            Name table,
            Tokens source,
            List<Tokens> clauses,
            Conjunction condition,
            @Nullable UnaryOperator<Tokens> proposed) {
        List<Tokens> filters = new ArrayList<>(condition.others());
        Map<String, Overwrite.Key> keys = keys(condition, filters);
        Set<String> used = new HashSet<>();
        filters.forEach(filter -> used.addAll(Expressions.columns(filter)));
        keys.values().stream()
                .filter(key -> key.operands().size() > 1)
                .forEach(key -> used.add(key.column().value()));
        List<Overwrite.Assignment> assignments = new ArrayList<>();
        for (Tokens clause : clauses) {
            int equals = clause.find(0, Set.of("="));
            Name column = Name.of(clause.slice(0, equals));
            if (column == null) {
                return null;
            }
            Tokens value = proposed == null ? clause.from(equals + 1) : proposed.apply(clause.from(equals + 1));
            Set<String> inputs = Expressions.columns(value);
            used.addAll(inputs);
            boolean computed = inputs.contains(column.value()) || !keys.keySet().containsAll(inputs);
            assignments.add(new Overwrite.Assignment(column, origin(value, computed), Operand.of(value)));
        }
        return new Overwrite(
                table,
                source.text(),
                source.from(source.size() - 1).text(),
                List.copyOf(assignments),
                assignments.stream().map(each -> each.column().value()).collect(Collectors.toUnmodifiableSet()),
                List.copyOf(keys.values()),
                List.copyOf(keys.keySet()),
                filters.stream().map(Tokens::fragment).toList(),
                assignments.stream()
                        .anyMatch(each -> used.contains(each.column().value())),
                proposed != null);
    }

    /** Adds the comparisons that are no keys to the filters. A list is a key only if it is the first. */
    private static Map<String, Overwrite.Key> keys(Conjunction condition, List<Tokens> filters) {
        Map<String, Overwrite.Key> keys = new TreeMap<>();
        boolean hasList = false;
        for (Conjunction.Comparison comparison : condition.comparisons()) {
            boolean isList = comparison.operands().size() > 1;
            if ((isList && hasList) || keys.containsKey(comparison.column().value())) {
                filters.add(comparison.source());
            } else {
                keys.put(comparison.column().value(), new Overwrite.Key(comparison.column(), comparison.operands()));
                hasList |= isList;
            }
        }
        return keys;
    }

    private static Overwrite.Origin origin(Tokens value, boolean computed) {
        if (computed) {
            return Overwrite.Origin.COLUMNS;
        }
        return Expressions.readsClock(value) ? Overwrite.Origin.CLOCK : Overwrite.Origin.APPLICATION;
    }
}
