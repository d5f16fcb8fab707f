package dev.concordat.participant.internal.jdbc.mysql;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The tables, functions and variables that a query, a view or the body of a function uses. */
final class SqlReferences {

    static final String NO_ESCAPES = "NO_BACKSLASH_ESCAPES";

    private static final String SKIPPED = "\\s++|/\\*M?!\\d*+|/\\*.*?\\*/|\\*/(?!\\*)|(?:#|--(?=\\s|$))[^\\n]*+";
    private static final String REST = "|(?<quoted>`(?:[^`]++|``)*+`)|(?<word>[\\w$\\x{80}-\\x{10FFFF}]++)|:=|@@|.";
    private static final Pattern WITH_ESCAPES = tokens("'(?:[^'\\\\]++|\\\\.|'')*+'|\"(?:[^\"\\\\]++|\\\\.|\"\")*+\"");
    private static final Pattern WITHOUT_ESCAPES = tokens("'(?:[^']++|'')*+'|\"(?:[^\"]++|\"\")*+\"");

    private static final Set<String> QUERY_STARTS = Set.of("select", "with", "values", "table");
    private static final Set<String> BEFORE_TABLE = Set.of("join", "straight_join", "table");
    private static final Set<String> TABLE_PREFIXES = Set.of("{", "oj", "lateral");
    private static final Set<String> AFTER_TABLES = Set.of("where", "group", "order", "having", "limit", ";");
    private static final Set<String> LOCKS = Set.of("for update", "for share", "lock in");
    private static final Token NONE = new Token("", null);

    private final Set<Name> tables = new LinkedHashSet<>();
    private final Set<Name> calls = new LinkedHashSet<>();
    private final Set<String> commonTables = new HashSet<>();
    private final Set<String> userVariables = new LinkedHashSet<>();
    private final Set<String> serverState = new LinkedHashSet<>();
    private final List<Token> tokens;
    private boolean onlyQueries = true;
    private boolean sideEffects;

    /** A name as written. The schema is empty if it has none. */
    record Name(String schema, String name) {

        Name in(String defaultSchema) {
            return schema.isEmpty() ? new Name(defaultSchema, name) : this;
        }

        @Override
        public String toString() {
            return schema.isEmpty() ? name : schema + "." + name;
        }
    }

    /** {@code code} is a word in lower case or a symbol, and empty for anything quoted. */
    private record Token(String code, @Nullable String identifier) {}

    /** The state between a pair of parentheses. FROM starts a list of tables only in a query, and not in EXTRACT or TRIM. */
    private static final class Level {
        boolean inQuery;
        boolean inTables;
        boolean expectsTable;
    }

    private SqlReferences(List<Token> tokens) {
        this.tokens = tokens;
    }

    private static Pattern tokens(String literal) {
        return Pattern.compile("(?<skipped>" + SKIPPED + ")|(?<literal>" + literal + ")" + REST, Pattern.DOTALL);
    }

    static SqlReferences of(String sql, String sqlMode) {
        List<Token> tokens = new ArrayList<>();
        for (Matcher next = (sqlMode.contains(NO_ESCAPES) ? WITHOUT_ESCAPES : WITH_ESCAPES).matcher(sql);
                next.find(); ) {
            String text = next.group();
            if (next.group("quoted") != null
                    || (next.group("literal") != null && text.startsWith("\"") && sqlMode.contains("ANSI_QUOTES"))) {
                String quote = text.substring(0, 1);
                tokens.add(new Token("", text.substring(1, text.length() - 1).replace(quote + quote, quote)));
            } else if (next.group("literal") != null) {
                tokens.add(NONE);
            } else if (next.group("skipped") == null) {
                tokens.add(new Token(text.toLowerCase(Locale.ROOT), next.group("word")));
            }
        }
        SqlReferences references = new SqlReferences(tokens);
        references.scan();
        return references;
    }

    /** Whether it consists of queries that lock and assign nothing. */
    boolean isPlainQuery() {
        return onlyQueries && !sideEffects;
    }

    /** Whether it locks rows, calls a procedure or assigns a user variable. */
    boolean hasSideEffects() {
        return sideEffects;
    }

    /** Returns the names in the position of a table. */
    Set<Name> tables() {
        return tables;
    }

    /** Returns the names that precede a parenthesis: functions, but also keywords and types. */
    Set<Name> calls() {
        return calls;
    }

    boolean declaresCommonTable(Name name) {
        return name.schema().isEmpty() && commonTables.contains(name.name().toLowerCase(Locale.ROOT));
    }

    Set<String> userVariables() {
        return userVariables;
    }

    /** Returns the system variables, as {@code @@name}, and the expressions without parentheses that read the server's state. */
    Set<String> serverState() {
        return serverState;
    }

    private Token at(int position) {
        return position >= 0 && position < tokens.size() ? tokens.get(position) : NONE;
    }

    private String code(int position) {
        return at(position).code();
    }

    private void scan() {
        Deque<Level> enclosing = new ArrayDeque<>();
        Level level = new Level();
        boolean atStart = true;
        for (int i = 0; i < tokens.size(); i++) {
            String code = code(i);
            onlyQueries &= !atStart || code.equals("(") || code.equals(";") || QUERY_STARTS.contains(code);
            atStart = code.equals(";") || (atStart && code.equals("("));
            if (code.equals("(")) {
                Level inner = new Level();
                inner.inTables = level.expectsTable;
                inner.expectsTable = level.expectsTable;
                level.expectsTable = false;
                enclosing.push(level);
                level = inner;
            } else if (code.equals(")")) {
                level = enclosing.isEmpty() ? level : enclosing.pop();
            } else if (code.startsWith("@")) {
                i = scanVariable(i);
            } else if (!scanKeyword(i, level) && at(i).identifier() != null) {
                i = scanName(i, level);
            }
        }
    }

    /** Returns whether the token structures the query. A word after a dot is never passed here. */
    private boolean scanKeyword(int i, Level level) {
        String code = code(i);
        String pair = code + " " + code(i + 1);
        sideEffects |= LOCKS.contains(pair) || code.equals(":=") || code.equals("call") || code.equals("procedure");
        onlyQueries &= !code.equals("into");
        if ((pair.equals("value for") && !code(i + 2).equals("system_time"))
                || code.equals("current_user")
                || code.equals("current_role")) {
            serverState.add(code.equals("value") ? code(i - 1) + " value for" : code);
        }
        if (code.equals("select") || code.equals("with") || (code.equals("values") && level.expectsTable)) {
            level.inQuery = true;
            level.inTables = false;
            level.expectsTable = false;
        } else if (code.equals("from") && !code(i - 1).equals("system_time")) {
            level.inTables = level.inQuery;
            level.expectsTable = level.inQuery;
        } else if (BEFORE_TABLE.contains(code)) {
            level.expectsTable = level.inTables || code.equals("table");
        } else if (code.equals(",")) {
            level.expectsTable = level.inTables;
        } else if (AFTER_TABLES.contains(code) && !code(i - 1).equals("for")) {
            level.inTables = false;
            level.expectsTable = false;
        } else {
            return level.expectsTable
                    && TABLE_PREFIXES.contains(code)
                    && (!code.equals("oj") || code(i - 1).equals("{"));
        }
        return true;
    }

    /** Returns the position of the name's last part. */
    private int scanName(int start, Level level) {
        int end = start;
        while (code(end + 1).equals(".") && at(end + 2).identifier() != null) {
            end += 2;
        }
        Name name = new Name(
                end == start ? "" : String.valueOf(at(end - 2).identifier()), String.valueOf(at(end).identifier()));
        boolean parenthesis = code(end + 1).equals("(");
        if (level.expectsTable && !parenthesis) {
            tables.add(name);
        } else if (isCommonTable(start)) {
            commonTables.add(name.name().toLowerCase(Locale.ROOT));
        } else if (parenthesis && !isAlias(start, level)) {
            calls.add(name);
        } else if (end > start && code(end).equals("currval")) {
            serverState.add(name.toString());
        }
        level.expectsTable = false;
        return end;
    }

    /** Matches {@code name [(columns)] AS (}. */
    private boolean isCommonTable(int i) {
        int next = i + 1;
        if (code(next).equals("(")) {
            do {
                next += 2;
            } while (code(next).equals(","));
            next++;
        }
        return Set.of("with", "recursive", ",").contains(code(i - 1))
                && code(next).equals("as")
                && code(next + 1).equals("(");
    }

    /** Matches the alias of a derived table, which may list columns. */
    private boolean isAlias(int i, Level level) {
        return level.inTables && (code(i - 1).equals(")") || code(i - 1).equals("as"));
    }

    /** Returns the position of the variable's last part. */
    private int scanVariable(int start) {
        int end = start + 1;
        StringBuilder name = new StringBuilder(String.valueOf(at(end).identifier()));
        while (code(end + 1).equals(".")) {
            end += 2;
            name.append('.').append(at(end).identifier());
        }
        String variable = name.toString().toLowerCase(Locale.ROOT);
        if (code(start).equals("@@") || at(start + 1).identifier() == null) {
            serverState.add(code(start) + variable.replaceFirst("^(session|local)\\.", ""));
        } else {
            userVariables.add(variable);
        }
        // Outside a query, as in the body of a function, these positions may be the targets of SET or INTO.
        sideEffects |= !onlyQueries && Set.of("set", "into", ",").contains(code(start - 1));
        return end;
    }
}
