package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A part of an SQL text. Searches ignore the tokens in its brackets, unless they say otherwise. */
record Tokens(String sql, List<Token> list) {

    private static final Token NONE = new Token(Token.Kind.SYMBOL, "", 0, 0, 0);

    int size() {
        return list.size();
    }

    boolean isEmpty() {
        return list.isEmpty();
    }

    /** Returns a token that matches nothing if the index is out of range. */
    Token get(int index) {
        return index >= 0 && index < size() ? list.get(index) : NONE;
    }

    Tokens slice(int from, int to) {
        int end = Math.clamp(to, 0, size());
        return new Tokens(sql, list.subList(Math.min(from, end), end));
    }

    Tokens from(int index) {
        return slice(index, size());
    }

    /** Returns the index of the first of these keywords, or the size. */
    int find(int from, Set<String> keywords) {
        int index = from;
        while (index < size() && !isKeyword(index, keywords)) {
            index++;
        }
        return Math.min(index, size());
    }

    /** A keyword after a dot is a name, and {@code IS DISTINCT FROM} begins no clause. */
    private boolean isKeyword(int index, Set<String> keywords) {
        Token token = get(index);
        return token.depth() == get(0).depth()
                && token.isOneOf(keywords)
                && !get(index - 1).is(".")
                && !(token.is("from") && get(index - 1).is("distinct"));
    }

    boolean has(Set<String> keywords) {
        return find(0, keywords) < size();
    }

    /** Also searches in brackets. */
    boolean hasAnywhere(Set<String> keywords) {
        return list.stream().anyMatch(token -> token.isOneOf(keywords));
    }

    List<Tokens> split(Set<String> separators) {
        List<Tokens> parts = new ArrayList<>();
        for (int start = 0; start < size(); ) {
            int end = find(start, separators);
            parts.add(slice(start, end));
            start = end + 1;
        }
        return parts;
    }

    /** Removes the parentheses that enclose everything. */
    Tokens unwrap() {
        boolean enclosed = get(0).is("(") && find(0, Set.of(")")) == size() - 1;
        return enclosed ? slice(1, size() - 1).unwrap() : this;
    }

    /** Returns the index after the name, with its qualifiers, that begins here; {@code start} if there is none. */
    int afterName(int start) {
        if (!get(start).isName()) {
            return start;
        }
        int end = start + 1;
        while (get(end).is(".") && get(end + 1).isName()) {
            end += 2;
        }
        return end;
    }

    String text() {
        return isEmpty() ? "" : sql.substring(get(0).start(), list.getLast().end());
    }

    Fragment fragment() {
        return new Fragment(
                text(),
                list.stream()
                        .filter(token -> token.kind() == Token.Kind.PARAMETER)
                        .map(token -> Integer.valueOf(token.value()))
                        .toList());
    }
}
