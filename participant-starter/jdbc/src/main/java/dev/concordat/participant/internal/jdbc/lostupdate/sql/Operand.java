package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import org.jspecify.annotations.Nullable;

/**
 * A parameter or a literal, possibly with a cast.
 *
 * @param literal null for a parameter
 */
public record Operand(Fragment fragment, @Nullable String literal) {

    /** Returns null for any other expression. */
    static @Nullable Operand of(Tokens tokens) {
        Tokens bare = withoutCast(tokens.unwrap());
        if (bare.size() != 1) {
            return null;
        }
        Token token = bare.get(0);
        return switch (token.kind()) {
            case PARAMETER -> new Operand(tokens.fragment(), null);
            case STRING, NUMBER -> new Operand(tokens.fragment(), token.value());
            case WORD ->
                token.is("true") || token.is("false")
                        ? new Operand(tokens.fragment(), token.is("true") ? "1" : "0")
                        : null;
            case QUOTED_NAME, SYMBOL -> null;
        };
    }

    private static Tokens withoutCast(Tokens tokens) {
        if (tokens.get(1).is("::") && tokens.afterName(2) == tokens.size()) {
            return tokens.slice(0, 1);
        }
        Tokens arguments = tokens.from(1).unwrap();
        boolean isCast = tokens.get(0).is("cast")
                && arguments.size() < tokens.size() - 1
                && arguments.get(1).is("as");
        return isCast ? arguments.slice(0, 1) : tokens;
    }
}
