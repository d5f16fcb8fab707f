package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Describes an upsert or {@code MERGE} of one row as the {@link Overwrite} that it performs if the row exists. */
final class UpsertParser {

    private static final Set<String> COMMA = Set.of(",");
    private static final Set<String> ROW_FUNCTIONS = Set.of("values", "value");

    private final Name table;
    private final Tokens source;

    /** The name under which the statement refers to the new row. */
    private final String rowAlias;

    private final Map<String, Tokens> row = new LinkedHashMap<>();

    private UpsertParser(Name table, Tokens source, String rowAlias) {
        this.table = table;
        this.source = source;
        this.rowAlias = rowAlias;
    }

    /** Returns null for any other form. */
    static @Nullable Overwrite parse(Name table, Tokens whole) {
        Tokens statement = whole.slice(0, whole.find(0, Set.of("returning")));
        if (!statement.get(1).is("into") || statement.has(Set.of("where"))) {
            return null;
        }
        return statement.get(0).is("merge") ? merge(table, statement) : insert(table, statement);
    }

    private static @Nullable Overwrite insert(Name table, Tokens statement) {
        int names = statement.find(0, Set.of("("));
        int values = statement.find(names, ROW_FUNCTIONS);
        int after = statement.find(values, Set.of(")")) + 1;
        int on = statement.find(after, Set.of("on"));
        List<Tokens> columns = statement.slice(names, values).unwrap().split(COMMA);
        List<Tokens> operands = statement.slice(values + 1, after).unwrap().split(COMMA);
        if (columns.size() != operands.size() || statement.slice(after, on).has(COMMA)) {
            return null;
        }
        String alias = statement.get(after).is("as") ? statement.get(after + 1).value() : "excluded";
        UpsertParser upsert = new UpsertParser(table, statement.slice(2, names), alias);
        for (int index = 0; index < columns.size(); index++) {
            upsert.row.put(columns.get(index).get(0).value(), operands.get(index));
        }
        int update = statement.find(on, Set.of("update"));
        if (statement.get(on + 1).is("duplicate")) {
            List<Tokens> assignments = statement.from(update + 1).split(COMMA);
            return upsert.overwrite(leadingKeys(columns, assignments), assignments);
        }
        return upsert.overwrite(
                statement.slice(on + 2, update - 1).unwrap().split(COMMA),
                statement.from(update + 2).split(COMMA));
    }

    /** MySQL's form names no key. Returns the first columns if the statement assigns exactly the others. */
    private static List<Tokens> leadingKeys(List<Tokens> columns, List<Tokens> assignments) {
        int keys = Math.max(0, columns.size() - assignments.size());
        List<String> assigned = assignments.stream()
                .map(clause -> clause.get(clause.afterName(0) - 1).value())
                .toList();
        return columns.stream()
                        .skip(keys)
                        .allMatch(column -> assigned.contains(column.get(0).value()))
                ? columns.subList(0, keys)
                : List.of();
    }

    /** The form of Hibernate: {@code USING (SELECT ? id, ? n) s ON (t.id = s.id) ... THEN UPDATE SET n = s.n}. */
    private static @Nullable Overwrite merge(Name table, Tokens statement) {
        int using = statement.find(0, Set.of("using"));
        int on = statement.find(using, Set.of("on"));
        int update = statement.find(on, Set.of("update"));
        Tokens select = statement
                .slice(using + 1, statement.find(using, Set.of(")")) + 1)
                .unwrap();
        if (!select.get(0).is("select") || select.has(Set.of("from", "where", "union"))) {
            return null;
        }
        UpsertParser upsert = new UpsertParser(
                table, statement.slice(2, using), statement.get(on - 1).value());
        for (Tokens item : select.from(1).split(COMMA)) {
            int last = item.size() - 1;
            upsert.row.put(
                    item.get(last).value(), item.slice(0, item.get(last - 1).is("as") ? last - 1 : last));
        }
        Conjunction join = Conjunction.of(List.of(statement.slice(on + 1, statement.find(on, Set.of("when")))));
        boolean joinsEqualNames = join.comparisons().isEmpty()
                && join.links().size() == 2 * join.others().size()
                && join.links().stream()
                        .allMatch(link ->
                                link.column().value().equals(link.other().value()));
        if (!joinsEqualNames || !statement.get(update - 2).is("matched")) {
            return null;
        }
        return upsert.overwrite(
                join.others().stream()
                        .map(link -> link.slice(0, link.afterName(0)))
                        .toList(),
                statement
                        .slice(update + 2, statement.find(update, Set.of("when")))
                        .split(COMMA));
    }

    private @Nullable Overwrite overwrite(List<Tokens> keys, List<Tokens> assignments) {
        List<Conjunction.Comparison> comparisons = new ArrayList<>();
        for (Tokens key : keys) {
            Name column = Name.of(key);
            Tokens value = column == null ? null : row.get(column.value());
            Operand operand = value == null ? null : Operand.of(value);
            if (column == null
                    || operand == null
                    || comparisons.stream()
                            .anyMatch(each -> each.column().value().equals(column.value()))) {
                return null;
            }
            comparisons.add(new Conjunction.Comparison(column, List.of(operand), key));
        }
        return keys.isEmpty() || assignments.isEmpty()
                ? null
                : OverwriteParser.parse(
                        table, source, assignments, new Conjunction(comparisons, List.of(), List.of()), this::resolve);
    }

    private Tokens resolve(Tokens value) {
        Name reference = Name.of(value);
        if (reference != null && rowAlias.equals(reference.qualifier())) {
            return row.getOrDefault(reference.value(), value);
        }
        return value.size() == 4 && value.get(0).isOneOf(ROW_FUNCTIONS)
                ? row.getOrDefault(value.get(2).value(), value)
                : value;
    }
}
