package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Fragment;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Operand;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Overwrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows that one execution of a write selects. A key with a list of values has one target for each. */
final class Target {

    /** The names that libraries and their guides give to a version. */
    private static final Pattern VERSION = Pattern.compile("(.*_|lock|row)?version|optlock|revision");

    /** A write that changes such a column may follow others that have kept it. */
    private static final Pattern STATE = Pattern.compile("(.*_)?(state|status)");

    private final Overwrite statement;
    private final Parameters parameters;
    private final int alternative;

    /** The text of each key that can be compared. */
    private final Map<String, String> keys = new LinkedHashMap<>(4);

    private Target(Overwrite statement, Parameters parameters, int alternative) {
        this.statement = statement;
        this.parameters = parameters;
        this.alternative = alternative;
        for (Overwrite.Key key : statement.keys()) {
            String text = Values.keyOf(parameters.valueOf(operand(key)));
            if (text != null) {
                keys.put(key.column().value(), text);
            }
        }
    }

    static List<Target> allOf(Overwrite statement, Parameters parameters) {
        int count = 1;
        for (Overwrite.Key key : statement.keys()) {
            count = Math.max(count, key.operands().size());
        }
        List<Target> targets = new ArrayList<>(count);
        for (int alternative = 0; alternative < count; alternative++) {
            targets.add(new Target(statement, parameters, alternative));
        }
        return targets;
    }

    private Operand operand(Overwrite.Key key) {
        return key.operands().get(Math.min(alternative, key.operands().size() - 1));
    }

    Overwrite statement() {
        return statement;
    }

    Name table() {
        return statement.table();
    }

    Parameters parameters() {
        return parameters;
    }

    /** Returns the keys by which rows of this shape can be recognized. */
    List<String> keysKnownTo(RowShape shape) {
        List<String> known = new ArrayList<>(keys.keySet());
        known.removeIf(column -> !shape.knows(column));
        return known;
    }

    long key(List<String> columns) {
        long key = Values.NONE;
        for (String column : columns) {
            key = Values.combine(key, Values.of(keys.get(column)));
        }
        return key;
    }

    /** Returns empty unless the condition has only keys that can be compared. */
    Optional<RowCount.Selection> selection() {
        if (keys.size() < statement.keys().size() || !statement.filters().isEmpty()) {
            return Optional.empty();
        }
        Map<String, Long> values = new HashMap<>(4);
        keys.forEach((column, text) -> values.put(column, Values.of(text)));
        return Optional.of(new RowCount.Selection(table(), values));
    }

    /** Returns a text that is equal whenever the server may find the keys equal; null unless the target has all these keys. */
    @Nullable
    String looseKey(List<String> columns) {
        if (columns.isEmpty() || !keys.keySet().containsAll(columns)) {
            return null;
        }
        StringJoiner key = new StringJoiner("\0");
        columns.forEach(column -> key.add(Values.loosen(Objects.requireNonNull(keys.get(column)))));
        return key.toString();
    }

    /** Whether the statement fails to match a row that another transaction has written. */
    boolean checksVersion() {
        for (Overwrite.Key key : statement.keys()) {
            String column = key.column().value();
            Overwrite.Assignment assignment = statement.assignmentOf(column);
            boolean isVersion = assignment == null
                    ? statement.keys().size() > 1 && VERSION.matcher(column).matches()
                    : !keeps(assignment) && !STATE.matcher(column).matches();
            if (isVersion && key.operands().size() == 1) {
                return true;
            }
        }
        return false;
    }

    /** Whether a value or the condition uses a column that the statement changes. */
    boolean dependsOnOwnColumn() {
        return statement.readsOwnColumn()
                || statement.assignments().stream()
                        .anyMatch(each -> keys.containsKey(each.column().value()) && !keeps(each));
    }

    /** Some libraries assign the primary key too. */
    private boolean keeps(Overwrite.Assignment assignment) {
        String key = keys.get(assignment.column().value());
        return key != null && key.equals(Values.keyOf(newValue(assignment)));
    }

    @Nullable
    Object newValue(Overwrite.Assignment assignment) {
        return assignment.operand() == null ? null : parameters.valueOf(assignment.operand());
    }

    /** Returns the parts of the whole condition. */
    List<Fragment> condition() {
        return Stream.concat(condition(statement.keyColumns()).stream(), statement.filters().stream())
                .toList();
    }

    /** Returns the parts of the condition that compare these keys. */
    List<Fragment> condition(List<String> columns) {
        return statement.keys().stream()
                .filter(key -> columns.contains(key.column().value()))
                .map(key -> new Fragment(
                        key.column().text() + " = " + operand(key).fragment().text(),
                        operand(key).fragment().parameters()))
                .toList();
    }
}
