package dev.concordat.participant.internal.jdbc.dialect;

import java.util.Set;

/**
 * How a product quotes and comments by default.
 *
 * @param nameQuote encloses a name. Any other double or single quote encloses a string
 * @param hashComments whether {@code #} begins a comment
 * @param settingFunctions the functions that change a setting of the session
 * @param clocks the functions that return the current time, apart from those of standard SQL
 */
public record SqlSyntax(
        char nameQuote,
        boolean backslashEscapes,
        boolean hashComments,
        Set<String> settingFunctions,
        Set<String> clocks) {}
