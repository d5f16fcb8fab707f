package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** The conditions of a {@code WHERE} or {@code ON} clause that all must hold. */
record Conjunction(List<Comparison> comparisons, List<Link> links, List<Tokens> others) {

    private static final Set<String> ALTERNATIVES = Set.of("or", "xor", "||");
    private static final Set<String> AND = Set.of("and");
    private static final Set<String> BETWEEN = Set.of("between");
    private static final Set<String> OPERATORS = Set.of("=", "in");

    /** A column that equals one of the operands. */
    record Comparison(Name column, List<Operand> operands, Tokens source) {}

    /** A column that equals another. Each such condition is also among the others. */
    record Link(Name column, Name other) {}

    static Conjunction of(List<Tokens> clauses) {
        Conjunction all = new Conjunction(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        clauses.forEach(all::add);
        return all;
    }

    private void add(Tokens clause) {
        Tokens bare = clause.unwrap();
        if (bare.has(ALTERNATIVES) || bare.get(0).is("select")) {
            others.add(clause);
            return;
        }
        int start = 0;
        while (start < bare.size()) {
            int end = bare.find(start, AND);
            if (bare.slice(start, end).has(BETWEEN)) {
                end = bare.find(end + 1, AND);
            }
            if (start == 0 && end == bare.size()) {
                addCondition(bare);
            } else {
                add(bare.slice(start, end));
            }
            start = end + 1;
        }
    }

    private void addCondition(Tokens condition) {
        int operator = condition.find(0, OPERATORS);
        Tokens left = condition.slice(0, operator);
        Tokens right = condition.from(operator + 1);
        boolean isList = condition.get(operator).is("in");
        if (addComparison(left, isList ? right.unwrap().split(Set.of(",")) : List.of(right), condition)
                || (!isList && addComparison(right, List.of(left), condition))) {
            return;
        }
        others.add(condition);
        Name first = Name.of(left);
        Name second = Name.of(right);
        if (first != null && second != null) {
            links.add(new Link(first, second));
            links.add(new Link(second, first));
        }
    }

    private boolean addComparison(Tokens left, List<Tokens> values, Tokens condition) {
        Name column = Name.of(left);
        List<Operand> operands =
                values.stream().map(Operand::of).filter(Objects::nonNull).toList();
        return column != null
                && !values.isEmpty()
                && operands.size() == values.size()
                && comparisons.add(new Comparison(column, operands, condition));
    }
}
