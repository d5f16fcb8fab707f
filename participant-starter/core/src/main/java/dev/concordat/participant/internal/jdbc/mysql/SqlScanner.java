package dev.concordat.participant.internal.jdbc.mysql;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits SQL into statements, without comments and with empty string literals. An executable comment counts as code. */
final class SqlScanner {

    private static final Pattern EXECUTABLE = Pattern.compile("/\\*M?!\\d*");

    private SqlScanner() {}

    static List<String> statements(String sql) {
        List<String> statements = new ArrayList<>();
        StringBuilder code = new StringBuilder();
        int at = 0;
        while (at < sql.length()) {
            if (sql.charAt(at) == ';') {
                statements.add(code.toString());
                code.setLength(0);
                at++;
            } else {
                at = scan(sql, at, code);
            }
        }
        statements.add(code.toString());
        return statements.stream()
                .map(String::strip)
                .filter(one -> !one.isEmpty())
                .toList();
    }

    /** Appends the code of the token at this position, and returns the position after it. */
    private static int scan(String sql, int at, StringBuilder code) {
        char first = sql.charAt(at);
        if (first == '\'' || first == '"') {
            code.append("''");
            return afterLiteral(sql, at);
        }
        if (first == '`') {
            int end = after(sql, "`", at + 1);
            code.append(sql, at, end);
            return end;
        }
        int end = afterComment(sql, at);
        code.append(end == at ? first : ' ');
        return Math.max(end, at + 1);
    }

    /** Returns {@code at} if no comment begins there. */
    private static int afterComment(String sql, int at) {
        if (sql.startsWith("/*", at)) {
            Matcher executable = EXECUTABLE.matcher(sql).region(at, sql.length());
            return executable.lookingAt() ? executable.end() : after(sql, "*/", at + 2);
        }
        if (sql.startsWith("*/", at) && !sql.startsWith("*/*", at)) {
            return at + 2;
        }
        boolean dashes = sql.startsWith("--", at) && (at + 2 == sql.length() || sql.charAt(at + 2) <= ' ');
        return dashes || sql.charAt(at) == '#' ? after(sql, "\n", at) : at;
    }

    private static int afterLiteral(String sql, int start) {
        int at = start + 1;
        while (at < sql.length() && sql.charAt(at) != sql.charAt(start)) {
            at += sql.charAt(at) == '\\' ? 2 : 1;
        }
        return at + 1;
    }

    private static int after(String sql, String end, int from) {
        int found = sql.indexOf(end, from);
        return found < 0 ? sql.length() : found + end.length();
    }
}
