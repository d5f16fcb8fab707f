package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.SessionVariables;
import dev.concordat.participant.internal.jdbc.dialect.VariableChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the variables that a statement changes with SET or USE. */
final class MySqlAssignments {

    private static final Pattern COMMAND = Pattern.compile("use\\b|set\\s+(?:role|names)\\b");
    private static final Pattern ASSIGNMENT = Pattern.compile(
            "(?s)\\s*(?:(?:session|local)\\s+|@@(?:session\\.|local\\.)?)?+(@[\\w.$]+|\\w+)\\s*:?=(.*)");

    /** What belongs to a transaction, or does not read as it was set. */
    private static final Pattern UNREPEATABLE = Pattern.compile(
            "autocommit|(?:transaction|tx|gtid|rand)_\\w+|password|timestamp|identity|(?:last_)?insert_id|sql_log_bin");

    /** Built-in functions whose result depends only on their arguments. */
    private static final String PURE =
            "cast|coalesce|concat|concat_ws|convert|ifnull|lower|nullif|replace|trim|unhex|upper|uuid_to_bin";

    /** A user variable, a subquery, a sequence, or a function that may depend on the session or write. */
    private static final Pattern DEPENDENT = Pattern.compile(
            "(?<!@)@(?!@)|\\b(?:select|table|value|nextval|currval)\\b|@@[\\w.]*(?:_count|insert_id|identity)"
                    + "|(?<![\\w$])(?!(?:" + PURE + ")\\()[^\\s(,]+\\s*\\(");

    private MySqlAssignments() {}

    /** Requires a statement from {@link SqlScanner} that changes the session. */
    static VariableChange of(String statement) {
        String code = statement.toLowerCase(Locale.ROOT);
        Matcher command = COMMAND.matcher(code);
        if (!command.lookingAt()) {
            return assignments(code.substring("set".length()).replace("`", "")).stream()
                    .map(MySqlAssignments::ofAssignment)
                    .reduce(VariableChange::and)
                    .orElseThrow();
        }
        if (command.group().endsWith("names")) {
            return code.contains(",")
                    ? VariableChange.OPAQUE
                    : VariableChange.ofSession(
                            true, "character_set_client", "character_set_results", "collation_connection");
        }
        return VariableChange.ofSession(true, code.startsWith("use") ? SessionVariables.SCHEMA : SessionVariables.ROLE);
    }

    private static VariableChange ofAssignment(String text) {
        Matcher assignment = ASSIGNMENT.matcher(text);
        return assignment.matches()
                        && !UNREPEATABLE.matcher(assignment.group(1)).matches()
                ? VariableChange.ofSession(
                        !DEPENDENT.matcher(assignment.group(2)).find(), assignment.group(1))
                : VariableChange.OPAQUE;
    }

    /** Splits the list at the commas outside parentheses. */
    private static List<String> assignments(String list) {
        List<String> parts = new ArrayList<>();
        int depth = 0;
        int start = 0;
        for (int position = 0; position < list.length(); position++) {
            char next = list.charAt(position);
            depth += next == '(' ? 1 : next == ')' ? -1 : 0;
            if (next == ',' && depth == 0) {
                parts.add(list.substring(start, position));
                start = position + 1;
            }
        }
        parts.add(list.substring(start));
        return parts;
    }
}
