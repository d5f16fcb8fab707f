package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import dev.concordat.participant.internal.jdbc.dialect.SqlSyntax;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits an SQL text into tokens. */
final class Tokenizer {

    private static final Pattern DOLLAR_TAG = Pattern.compile("\\$[\\p{L}_]*+\\$");
    private static final List<String> OPERATORS = List.of("<=>", "??", "::", ":=", "<=", ">=", "<>", "!=", "||");

    private final String sql;
    private final SqlSyntax syntax;
    private final List<Token> tokens = new ArrayList<>();
    private final Deque<String> open = new ArrayDeque<>();
    private int position;
    private int parameters;

    private Tokenizer(String sql, SqlSyntax syntax) {
        this.sql = sql;
        this.syntax = syntax;
    }

    static Tokens split(String sql, SqlSyntax syntax) {
        Tokenizer tokenizer = new Tokenizer(sql, syntax);
        while (tokenizer.position < sql.length()) {
            tokenizer.scan();
        }
        return new Tokens(sql, tokenizer.tokens);
    }

    private void scan() {
        char first = sql.charAt(position);
        if (Character.isWhitespace(first)) {
            position++;
        } else if (startsLineComment(first)) {
            position = after("\n", position);
        } else if (sql.startsWith("/*", position)) {
            position = after("*/", position + 2);
        } else if (first == syntax.nameQuote()) {
            int end = afterQuoted(position, false);
            add(Token.Kind.QUOTED_NAME, content(end).toLowerCase(Locale.ROOT), end);
        } else if (first == '\'' || first == '"') {
            int end = afterQuoted(position, syntax.backslashEscapes() || followsEscapePrefix());
            add(Token.Kind.STRING, content(end), end);
        } else if (first == '$') {
            scanDollar();
        } else if (isInWord(first)) {
            scanWord(Character.isDigit(first));
        } else {
            scanSymbol(first);
        }
    }

    private boolean startsLineComment(char first) {
        return sql.startsWith("--", position) || (first == '#' && syntax.hashComments());
    }

    private boolean followsEscapePrefix() {
        return !tokens.isEmpty() && tokens.getLast().is("e") && tokens.getLast().end() == position;
    }

    private void scanDollar() {
        Matcher tag = DOLLAR_TAG.matcher(sql).region(position, sql.length());
        if (tag.lookingAt()) {
            int end = after(tag.group(), tag.end());
            add(Token.Kind.STRING, sql.substring(position, end), end);
        } else {
            scanWord(false);
        }
    }

    private void scanWord(boolean number) {
        int end = position;
        while (end < sql.length() && (isInWord(sql.charAt(end)) || (number && sql.charAt(end) == '.'))) {
            end++;
        }
        String word = sql.substring(position, end).toLowerCase(Locale.ROOT);
        if (word.equals("end") && "case".equals(open.peek())) {
            open.pop();
        }
        add(
                number ? Token.Kind.NUMBER : Token.Kind.WORD,
                syntax.clocks().contains(word) ? Expressions.CLOCK : word,
                end);
        if (word.equals("case")) {
            open.push(word);
        }
    }

    private void scanSymbol(char first) {
        String symbol = String.valueOf(first);
        for (String operator : OPERATORS) {
            if (sql.startsWith(operator, position)) {
                symbol = operator;
                break;
            }
        }
        if (symbol.equals("?")) {
            add(Token.Kind.PARAMETER, Integer.toString(++parameters), position + 1);
            return;
        }
        if (")]}".indexOf(first) >= 0) {
            open.poll();
        }
        add(Token.Kind.SYMBOL, symbol, position + symbol.length());
        if ("([{".indexOf(first) >= 0) {
            open.push(symbol);
        }
    }

    private static boolean isInWord(char character) {
        return Character.isLetterOrDigit(character) || character == '_' || character == '$';
    }

    private int afterQuoted(int start, boolean escapes) {
        char quote = sql.charAt(start);
        int end = start + 1;
        while (end < sql.length()) {
            boolean doubled = sql.charAt(end) == quote && end + 1 < sql.length() && sql.charAt(end + 1) == quote;
            if (sql.charAt(end) == quote && !doubled) {
                return end + 1;
            }
            end += doubled || (escapes && sql.charAt(end) == '\\') ? 2 : 1;
        }
        return sql.length();
    }

    private String content(int end) {
        String quote = sql.substring(position, position + 1);
        return sql.substring(position + 1, Math.max(position + 1, end - 1)).replace(quote + quote, quote);
    }

    private int after(String text, int from) {
        int found = sql.indexOf(text, from);
        return found < 0 ? sql.length() : found + text.length();
    }

    private void add(Token.Kind kind, String value, int end) {
        tokens.add(new Token(kind, value, position, end, open.size()));
        position = end;
    }
}
