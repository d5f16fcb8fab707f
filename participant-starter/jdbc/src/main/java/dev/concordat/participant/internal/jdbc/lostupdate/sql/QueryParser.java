package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Traces the columns of a query's result to their tables. The tables of subqueries, unions and groups get opaque reads. */
final class QueryParser {

    private static final Set<String> CLAUSES =
            Expressions.words("where group having window order limit offset fetch for lock");
    private static final Set<String> UNTRACEABLE = Set.of("union", "intersect", "except", "group", "into", ";");
    private static final Set<String> RESTRICTIONS =
            Expressions.words("distinct only having limit offset fetch for lock");
    private static final Set<String> JOINS = Set.of(",", "join", "straight_join");
    private static final Set<String> JOIN_TYPES = Expressions.words("left right full inner cross natural outer");
    private static final Set<String> AFTER_TABLE = Set.of("on", "using", "use", "force", "ignore");

    private final Tokens query;
    private final List<Tokens> items;
    private final List<@Nullable Name> plainColumns = new ArrayList<>();
    private final List<Tokens> references;
    private final List<TableReference> tables = new ArrayList<>();
    private final Conjunction conditions;
    private final Set<String> mentioned;
    private final List<Integer> stars;
    private boolean computes;

    private QueryParser(Tokens query) {
        this.query = query;
        int from = query.find(0, Set.of("from"));
        int where = query.find(from, CLAUSES);
        items = query.slice(query.get(1).is("distinct") ? 2 : 1, from).split(Set.of(","));
        references = query.slice(from + 1, where).split(JOINS);
        references.stream().map(QueryParser::table).filter(Objects::nonNull).forEach(tables::add);
        conditions = Conjunction.of(List.of(
                query.get(where).is("where")
                        ? query.slice(where + 1, query.find(where + 1, CLAUSES))
                        : query.slice(0, 0)));
        mentioned = Expressions.columns(query.from(from));
        for (Tokens item : items) {
            Name column = plainColumn(item);
            boolean traced = column != null && (column.qualifier() != null || references.size() == 1);
            plainColumns.add(traced ? column : null);
            if (!traced) {
                mentioned.addAll(Expressions.columns(item));
                computes |= !Expressions.columns(item).isEmpty()
                        && !item.get(item.size() - 1).is("*");
            }
        }
        stars = IntStream.range(0, items.size())
                .filter(item -> items.get(item).get(items.get(item).size() - 1).is("*"))
                .boxed()
                .toList();
    }

    static Query parse(Tokens query, char nameQuote) {
        Query traced = query.get(0).is("select") && !query.has(UNTRACEABLE)
                ? new QueryParser(query).trace(nameQuote)
                : new Query(List.of(), 0, -1, nameQuote);
        List<Name> others = TableReference.allIn(query.slice(0, lockClause(query)));
        traced.tables().forEach(read -> others.remove(read.table()));
        Set<String> names = Expressions.columns(query);
        if (hasStar(query)) {
            names.add(TableRead.ANY_COLUMN);
        }
        Stream<TableRead> opaque = others.stream().distinct().map(table -> TableRead.opaque(table, names));
        return new Query(
                Stream.concat(traced.tables().stream(), opaque).toList(), traced.items(), traced.star(), nameQuote);
    }

    private static boolean hasStar(Tokens query) {
        Set<String> before = Set.of("select", "distinct", ",", ".");
        return IntStream.range(0, query.size())
                .anyMatch(index -> query.get(index).is("*")
                        && query.get(index - 1).isOneOf(before)
                        && !query.get(index - 3).is("exists"));
    }

    private static @Nullable TableReference table(Tokens reference) {
        TableReference table = TableReference.of(reference);
        if (table == null || table.rest().isEmpty()) {
            return table;
        }
        Token next = table.rest().get(0);
        return next.isOneOf(AFTER_TABLE) || next.isOneOf(JOIN_TYPES) ? table : null;
    }

    /** An alias without {@code AS} looks like the end of an expression such as {@code NOT sold}, so it needs a qualified column. */
    private static @Nullable Name plainColumn(Tokens item) {
        int end = item.afterName(0);
        Tokens alias = item.from(end);
        boolean plain = alias.isEmpty()
                || (alias.size() == 2 && alias.get(0).is("as"))
                || (alias.size() == 1 && end > 1 && alias.get(0).isName() && !alias.has(Set.of("isnull", "notnull")));
        return plain ? Name.of(item.slice(0, end)) : null;
    }

    private Query trace(char nameQuote) {
        return new Query(
                tables.stream().map(this::trace).toList(),
                items.size(),
                stars.size() == 1 ? stars.getFirst() : -1,
                nameQuote);
    }

    private TableRead trace(TableReference table) {
        Map<Integer, Name> columns = new TreeMap<>();
        Set<String> names = new HashSet<>(mentioned);
        int star = -1;
        for (int item = 0; item < items.size(); item++) {
            Name column = plainColumns.get(item);
            if (column != null && belongs(column, table)) {
                if (hasPosition(item)) {
                    columns.put(item, column);
                } else {
                    names.add(column.value());
                }
            } else if (stars.contains(item) && isStarOf(items.get(item), table)) {
                if (stars.size() == 1
                        && (references.size() == 1 || items.get(item).size() > 1)) {
                    star = item;
                } else {
                    names.add(TableRead.ANY_COLUMN);
                }
            }
        }
        Map<String, Operand> values = new TreeMap<>();
        Map<String, Integer> links = new TreeMap<>();
        addKeys(table, values, links);
        boolean hidesValues = computes
                || names.contains(TableRead.ANY_COLUMN)
                || (columns.isEmpty() && star < 0 && references.size() == 1);
        boolean exhaustive = references.size() == 1
                && !query.has(RESTRICTIONS)
                && columns.size() + stars.size() == items.size()
                && conditions.others().isEmpty()
                && conditions.comparisons().size() == values.size();
        return new TableRead(
                table.table(),
                isLocked(table),
                columns,
                star,
                values,
                links,
                Set.copyOf(names),
                hidesValues,
                exhaustive);
    }

    private boolean hasPosition(int item) {
        return stars.size() <= 1 || item < stars.getFirst();
    }

    private static boolean isStarOf(Tokens item, TableReference table) {
        return item.size() == 1 || item.get(item.size() - 3).value().equals(table.alias());
    }

    private boolean belongs(Name column, TableReference table) {
        return column.qualifier() == null
                ? references.size() == 1
                : table.alias().equals(column.qualifier());
    }

    /** A join's condition holds only for the joined table, because an outer join keeps the other one's rows without it. */
    private void addKeys(TableReference table, Map<String, Operand> values, Map<String, Integer> links) {
        Tokens rest = table.rest();
        Tokens on = rest.get(0).is("on") && !query.has(Set.of("right", "full"))
                ? rest.slice(1, rest.find(0, JOIN_TYPES))
                : rest.slice(0, 0);
        for (Conjunction.Link link : Conjunction.of(List.of(on)).links()) {
            if (belongs(link.column(), table) && link.other().qualifier() != null) {
                int item = plainColumns.indexOf(link.other());
                if (item >= 0 && hasPosition(item)) {
                    links.put(link.column().value(), item);
                }
                equalities()
                        .filter(equality -> equality.column().equals(link.other()))
                        .forEach(equality -> values.put(
                                link.column().value(), equality.operands().getFirst()));
            }
        }
        equalities()
                .filter(equality -> belongs(equality.column(), table))
                .forEach(equality -> values.put(
                        equality.column().value(), equality.operands().getFirst()));
    }

    private Stream<Conjunction.Comparison> equalities() {
        return conditions.comparisons().stream().filter(each -> each.operands().size() == 1);
    }

    private static int lockClause(Tokens query) {
        return query.find(query.find(0, Set.of("from")), Set.of("for", "lock"));
    }

    /** {@code FOR KEY SHARE} admits updates. */
    private boolean isLocked(TableReference table) {
        Tokens clause = query.from(lockClause(query));
        if (!clause.has(Set.of("update", "share")) || clause.get(1).is("key")) {
            return false;
        }
        Tokens named = clause.from(clause.find(0, Set.of("of")));
        return named.isEmpty() || named.list().stream().map(Token::value).anyMatch(table.alias()::equals);
    }
}
