package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import java.util.Set;

/**
 * One token of an SQL text.
 *
 * @param value a name in lower case and without quotes, the content of a string, or a parameter's index
 * @param depth how many brackets and {@code CASE} expressions enclose it
 */
record Token(Kind kind, String value, int start, int end, int depth) {

    enum Kind {
        WORD,
        QUOTED_NAME,
        STRING,
        NUMBER,
        PARAMETER,
        SYMBOL
    }

    /** Whether it is this keyword or symbol. */
    boolean is(String text) {
        return isSyntax() && value.equals(text);
    }

    boolean isOneOf(Set<String> texts) {
        return isSyntax() && texts.contains(value);
    }

    private boolean isSyntax() {
        return kind == Kind.WORD || kind == Kind.SYMBOL;
    }

    boolean isName() {
        return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
    }
}
