package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.SqlSearch.Searched;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits PostgreSQL's SQL into statements, and separates their code from comments and literals. */
final class PostgresScanner {

    private static final Pattern DOLLAR_TAG = Pattern.compile("\\$(?:[\\p{L}_][\\p{L}\\p{N}_]*+)?\\$");
    private static final Pattern ATOMIC_BODY = Pattern.compile("(?s)\\s*create\\b.*\\bbegin\\s+atomic\\b");
    private static final Pattern BODY_END = Pattern.compile("(?:;|\\batomic)\\s*end\\s*$");

    private final String sql;
    private final boolean backslashEscapes;
    private final List<Statement> statements = new ArrayList<>();
    private final StringBuilder code = new StringBuilder();
    private final List<String> literals = new ArrayList<>();
    private int position;

    /**
     * One statement, in lower case.
     *
     * @param searched its text without comments, and with {@code ''} for each literal
     * @param literals the contents of those literals
     */
    record Statement(Searched searched, List<String> literals) {

        String code() {
            return searched.code();
        }
    }

    private PostgresScanner(String sql, boolean backslashEscapes) {
        this.sql = sql;
        this.backslashEscapes = backslashEscapes;
    }

    /** Scans the text. {@code backslashEscapes} is true if {@code standard_conforming_strings} is off. */
    static List<Statement> statements(String sql, boolean backslashEscapes) {
        PostgresScanner scanner = new PostgresScanner(sql, backslashEscapes);
        while (scanner.position < sql.length()) {
            scanner.scanToken();
        }
        scanner.endStatement();
        return scanner.statements;
    }

    private void scanToken() {
        char first = sql.charAt(position);
        if (isSeparator(first)) {
            code.append(first);
            position++;
        } else if (first >= '0' && first <= '9') {
            scanNumber();
        } else if (first == ';' && !isInFunctionBody()) {
            position++;
            endStatement();
        } else if (sql.startsWith("--", position) || sql.startsWith("/*", position)) {
            position = first == '-' ? skipWhile(next -> next != '\n' && next != '\r') : afterBlockComment();
            code.append(' ');
        } else if (first == '\'') {
            scanString(position + 1, backslashEscapes);
        } else if (sql.regionMatches(true, position, "e'", 0, 2)) {
            scanString(position + 2, true);
        } else if (first == '$') {
            scanDollar();
        } else if (first == '"') {
            // One word, so that a name with spaces or a semicolon is not mistaken for commands.
            int end = find("\"", position + 1);
            code.append('"')
                    .append(lowerCase(position + 1, end).replaceAll("[\\s;]", "_"))
                    .append('"');
            position = end + 1;
        } else {
            copy(Math.max(position + 1, skipWhile(PostgresScanner::isInWord)));
        }
    }

    private static boolean isSeparator(char character) {
        return character == ',' || character == ' ' || character == '?' || character == '(' || character == ')';
    }

    private static boolean isInWord(int character) {
        return Character.isLetterOrDigit(character) || character == '_' || character == '$';
    }

    /** Copies a word that begins with a digit without creating a string, because a list may have very many. */
    private void scanNumber() {
        for (; position < sql.length() && isInWord(sql.charAt(position)); position++) {
            code.append(Character.toLowerCase(sql.charAt(position)));
        }
    }

    /** The body of a function in standard SQL is not quoted. */
    private boolean isInFunctionBody() {
        return ATOMIC_BODY.matcher(code).lookingAt() && !BODY_END.matcher(code).find();
    }

    private void endStatement() {
        String text = code.toString().strip();
        if (!text.isEmpty()) {
            statements.add(new Statement(Searched.of(text), List.copyOf(literals)));
        }
        code.setLength(0);
        literals.clear();
    }

    /** Block comments nest. */
    private int afterBlockComment() {
        int end = position + 2;
        for (int depth = 1; depth > 0 && end < sql.length(); ) {
            int change = sql.startsWith("/*", end) ? 1 : sql.startsWith("*/", end) ? -1 : 0;
            depth += change;
            end += change == 0 ? 1 : 2;
        }
        return end;
    }

    private void scanString(int start, boolean escapes) {
        int end = start;
        while (end < sql.length() && (sql.charAt(end) != '\'' || sql.startsWith("''", end))) {
            end += sql.charAt(end) == '\'' || (escapes && sql.charAt(end) == '\\') ? 2 : 1;
        }
        addLiteral(lowerCase(start, Math.min(end, sql.length())).replace("''", "'"), end + 1);
    }

    private void scanDollar() {
        Matcher tag = DOLLAR_TAG.matcher(sql).region(position, sql.length());
        if (tag.lookingAt()) {
            int end = find(tag.group(), tag.end());
            addLiteral(lowerCase(tag.end(), end), end + tag.group().length());
        } else {
            copy(position + 1);
        }
    }

    private void addLiteral(String content, int next) {
        literals.add(content);
        code.append("''");
        position = next;
    }

    private void copy(int end) {
        code.append(lowerCase(position, end));
        position = end;
    }

    private String lowerCase(int start, int end) {
        return sql.substring(start, end).toLowerCase(Locale.ROOT);
    }

    private int skipWhile(IntPredicate condition) {
        int end = position;
        while (end < sql.length() && condition.test(sql.charAt(end))) {
            end++;
        }
        return end;
    }

    private int find(String text, int from) {
        int found = sql.indexOf(text, from);
        return found < 0 ? sql.length() : found;
    }
}
