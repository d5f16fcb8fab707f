package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.SessionVariables;
import dev.concordat.participant.internal.jdbc.dialect.VariableChange;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresScanner.Statement;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.util.StringUtils;

/** Finds the settings that a statement changes with SET, RESET, DISCARD or {@code set_config}. */
final class PostgresAssignments {

    private static final Pattern RESET_ALL = Pattern.compile("(?:reset|discard)\\s+all");
    private static final Pattern COMMAND = Pattern.compile(
            "(?:reset|set(?:\\s+local|\\s+session(?!\\s+authorization))?)\\s+(session\\s+authorization|time\\s+zone|[^\\s=']+)");

    /** Excludes what belongs to a transaction or to the driver, and what cannot be read. */
    private static final Pattern REPEATABLE =
            Pattern.compile("(?!(?:(?:default_)?transaction\\w*|characteristics|constraints|names|seed|xml)$)[\\w.$]+");

    private static final Pattern CALL = Pattern.compile("\\bset_config\\s*\\(\\s*(''(?=\\s*(?:::\\w+\\s*)?,))?");
    private static final String OPERAND = "\\s*+(?:''|\\?|null|\\d+)(?:\\s*::\\s*\\w+)*+\\s*+";
    private static final String VALUE = OPERAND + "(?:\\|\\|" + OPERAND + ")*+";

    /** A cast, or a call of a built-in function whose result depends only on its arguments. */
    private static final Pattern PURE_CALL = Pattern.compile("(?<![\\w.$\"])(?:pg_catalog\\.)?"
            + "(?:cast|coalesce|concat|concat_ws|format|lower|nullif|quote_ident|quote_literal|replace|trim|upper)\\s*\\("
            + VALUE + "(?:," + VALUE + ")*+(?:as\\s+\\w+\\s*)?\\)");

    private static final Pattern ONLY_CALLS = Pattern.compile("select(?:\\s*(?:pg_catalog\\.)?set_config\\s*\\(" + VALUE
            + "," + VALUE + ",\\s*false\\s*\\)(?:\\s*as\\s+\\w+)?\\s*,?)+");
    private static final Pattern LOCAL = Pattern.compile(",\\s*true\\s*$");

    private PostgresAssignments() {}

    /** {@code setsSession} is whether the statement, or a body in it, has a command that changes the session. */
    static VariableChange of(Statement statement, boolean setsSession) {
        String code = statement.code();
        if (RESET_ALL.matcher(code).matches()) {
            return new VariableChange(
                    Set.of(SessionVariables.SCHEMA, SessionVariables.ROLE), Set.of(), true, false, true);
        }
        Matcher command = COMMAND.matcher(code);
        if (command.lookingAt()) {
            return change(command.group(1).replace("\"", "").replaceAll("\\s+", "_"), !setsSession, true);
        }
        if (setsSession) {
            return VariableChange.OPAQUE;
        }
        return !statement.searched().letters().contains("config")
                ? VariableChange.NONE
                : CALL.matcher(code)
                        .results()
                        .map(call -> ofCall(statement, call))
                        .reduce(VariableChange::and)
                        .orElse(VariableChange.NONE);
    }

    private static VariableChange ofCall(Statement statement, MatchResult call) {
        String code = statement.code();
        boolean local = LOCAL.matcher(code.substring(call.end(), endOfArguments(code, call.end())))
                .find();
        boolean standalone = ONLY_CALLS.matcher(withoutPureCalls(code)).matches();
        int literal = StringUtils.countOccurrencesOf(code.substring(0, call.start()), "''");
        if (call.group(1) == null || literal >= statement.literals().size()) {
            return new VariableChange(Set.of(), Set.of(), false, !local, standalone);
        }
        return change(statement.literals().get(literal), local, standalone);
    }

    /** Replaces each {@link #PURE_CALL} with a parameter, innermost first. */
    private static String withoutPureCalls(String code) {
        String reduced = PURE_CALL.matcher(code).replaceAll("?");
        return reduced.equals(code) ? code : withoutPureCalls(reduced);
    }

    private static int endOfArguments(String code, int start) {
        int depth = 0;
        for (int position = start; position < code.length(); position++) {
            if (code.charAt(position) == '(') {
                depth++;
            } else if (code.charAt(position) == ')' && depth-- == 0) {
                return position;
            }
        }
        return code.length();
    }

    private static VariableChange change(String name, boolean local, boolean standalone) {
        if (!REPEATABLE.matcher(name).matches()) {
            return local ? VariableChange.NONE : VariableChange.OPAQUE;
        }
        String[] names = switch (name) {
            case "schema" -> new String[] {SessionVariables.SCHEMA};
            case "time_zone" -> new String[] {"timezone"};
            case PostgresVariables.AUTHORIZATION -> new String[] {name, SessionVariables.ROLE};
            default -> new String[] {name};
        };
        return local ? VariableChange.ofTransaction(names) : VariableChange.ofSession(standalone, names);
    }
}
