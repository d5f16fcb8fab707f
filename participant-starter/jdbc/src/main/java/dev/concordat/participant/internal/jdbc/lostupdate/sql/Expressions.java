package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** Lists what an expression refers to. */
final class Expressions {

    /** The tokenizer replaces a product's own clocks with this one. */
    static final String CLOCK = "current_timestamp";

    private static final Set<String> CLOCKS =
            Set.of(CLOCK, "current_date", "current_time", "localtime", "localtimestamp");

    /** These look like columns, but no statement assigns them. */
    private static final Set<String> VALUES = words("""
            null true false default current_timestamp current_date current_time localtime localtimestamp current_user current_role
            current_schema session_user xmin xmax cmin cmax ctid""");

    private static final Set<String> KEYWORDS = words("""
            select distinct from join on using where and or not in exists any all some between like ilike is case when then else end
            as by having limit union values set array interval returning lateral asc desc order group for update""");

    /** These neither write nor consume anything. The last line has keywords that can also name a column. */
    private static final Set<String> HARMLESS = words("""
            count sum min max avg coalesce nullif ifnull if greatest least cast convert lower upper trim length concat substring replace
            abs round floor ceil mod date date_trunc date_add date_sub extract unnest row_number uuid_to_bin unhex
            value over filter row conflict key index""");

    private Expressions() {}

    static Set<String> words(String list) {
        return Set.of(list.split("\\s+"));
    }

    static boolean isBuiltInValue(Token token) {
        return token.isOneOf(VALUES);
    }

    static boolean readsClock(Tokens expression) {
        return expression.hasAnywhere(CLOCKS);
    }

    /** Returns the names that may be columns. */
    static Set<String> columns(Tokens expression) {
        return names(expression, next -> !next.is("(") && !next.is("."));
    }

    /** Returns the functions that may have an effect. */
    static Set<String> functions(Tokens expression) {
        Set<String> names = names(expression, next -> next.is("("));
        names.removeIf(name -> HARMLESS.contains(name) || CLOCKS.contains(name));
        return Set.copyOf(names);
    }

    private static Set<String> names(Tokens expression, Predicate<Token> followedBy) {
        Set<String> names = new HashSet<>();
        boolean inType = false;
        for (int index = 0; index < expression.size(); index++) {
            Token token = expression.get(index);
            boolean isName = token.isName() && !token.isOneOf(KEYWORDS);
            if (isName && !inType && !isBuiltInValue(token) && followedBy.test(expression.get(index + 1))) {
                names.add(token.value());
            }
            inType = token.is("::") || token.is("as") || (inType && (isName || token.is(".")));
        }
        return names;
    }
}
