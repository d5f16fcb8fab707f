package dev.concordat.participant.internal.jdbc.mysql;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits SQL into statements, without comments and with empty string literals. An executable comment counts as code. */
final class SqlScanner {

    private static final Pattern EXECUTABLE = Pattern.compile("/\\*M?!\\d*");

    private SqlScanner() {}

    /** Scans the text. {@code backslashEscapes} is false in the SQL mode {@code NO_BACKSLASH_ESCAPES}. */
    static List<String> statements(String sql, boolean backslashEscapes) {
        List<String> statements = new ArrayList<>();
        StringBuilder code = new StringBuilder();
        int position = 0;
        while (position < sql.length()) {
            if (sql.charAt(position) == ';') {
                statements.add(code.toString());
                code.setLength(0);
                position++;
            } else {
                position = scan(sql, position, backslashEscapes, code);
            }
        }
        statements.add(code.toString());
        return statements.stream()
                .map(String::strip)
                .filter(statement -> !statement.isEmpty())
                .toList();
    }

    /** Appends the code of the token at this position, and returns the position after it. */
    private static int scan(String sql, int position, boolean backslashEscapes, StringBuilder code) {
        char first = sql.charAt(position);
        if (first == '\'' || first == '"') {
            code.append("''");
            return afterLiteral(sql, position, backslashEscapes);
        }
        if (first == '`') {
            int end = after(sql, "`", position + 1);
            code.append(sql, position, end);
            return end;
        }
        int end = first == '/' || first == '*' || first == '-' || first == '#' ? afterComment(sql, position) : position;
        code.append(end == position ? first : ' ');
        return Math.max(end, position + 1);
    }

    /** Returns {@code position} if no comment begins there. */
    private static int afterComment(String sql, int position) {
        if (sql.startsWith("/*", position)) {
            Matcher executable = EXECUTABLE.matcher(sql).region(position, sql.length());
            return executable.lookingAt() ? executable.end() : after(sql, "*/", position + 2);
        }
        if (sql.startsWith("*/", position) && !sql.startsWith("*/*", position)) {
            return position + 2;
        }
        boolean dashes =
                sql.startsWith("--", position) && (position + 2 == sql.length() || sql.charAt(position + 2) <= ' ');
        return dashes || sql.charAt(position) == '#' ? after(sql, "\n", position) : position;
    }

    private static int afterLiteral(String sql, int start, boolean backslashEscapes) {
        int position = start + 1;
        while (position < sql.length() && sql.charAt(position) != sql.charAt(start)) {
            position += backslashEscapes && sql.charAt(position) == '\\' ? 2 : 1;
        }
        return position + 1;
    }

    private static int after(String sql, String end, int from) {
        int found = sql.indexOf(end, from);
        return found < 0 ? sql.length() : found + end.length();
    }
}
