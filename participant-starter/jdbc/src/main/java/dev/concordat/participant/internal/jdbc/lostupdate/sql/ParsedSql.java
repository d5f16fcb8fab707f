package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import dev.concordat.participant.internal.jdbc.dialect.SqlSyntax;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What an SQL text reads and writes.
 *
 * @param written the tables that it names as the targets of writes
 * @param functions the functions that it calls, unless they are known to be harmless
 */
public record ParsedSql(
        Effect effect,
        Set<Name> written,
        Set<String> functions,
        @Nullable Query query,
        @Nullable Overwrite overwrite) {

    /** Describes a write whose text is not known. */
    public static final ParsedSql UNKNOWN = of(Effect.UNKNOWN);

    private static final Set<String> QUERIES = Set.of("select", "with", "table", "values", "(");
    private static final Set<String> WRITES = Set.of("insert", "update", "delete", "merge");
    private static final Set<String> INSERTS = Set.of("insert", "replace", "merge");
    private static final Set<String> BEFORE_TARGET =
            Expressions.words("into ignore low_priority high_priority delayed");
    private static final Set<String> SETTINGS = Set.of("set", "reset", "use", "discard");
    private static final Set<String> ENDS = Set.of("rollback", "commit", "abort", "end");
    private static final Set<String> INERT =
            Expressions.words("show savepoint release lock begin start listen notify declare fetch close");

    /** What a statement does, apart from its functions and triggers. */
    public enum Effect {
        NONE,
        /** It changes a setting, which may choose other tables or rows for the same names. */
        SETTING,
        /** It may undo writes and release locks. */
        ROLLBACK,
        INSERT,
        CHANGE,
        /** It may change any table. */
        UNKNOWN
    }

    private static ParsedSql of(Effect effect) {
        return new ParsedSql(effect, Set.of(), Set.of(), null, null);
    }

    public static ParsedSql parse(String sql, SqlSyntax syntax) {
        Tokens all = Tokenizer.split(sql, syntax);
        Tokens tokens = all.get(all.size() - 1).is(";") ? all.slice(0, all.size() - 1) : all;
        Token first = tokens.get(0);
        Set<String> functions = Expressions.functions(tokens);
        if (tokens.has(Set.of(";"))) {
            boolean onlySettings = tokens.split(Set.of(";")).stream()
                    .allMatch(part -> part.get(0).isOneOf(SETTINGS));
            return onlySettings ? of(Effect.SETTING) : UNKNOWN;
        }
        if (first.isOneOf(QUERIES)) {
            return query(tokens, functions, syntax);
        }
        if (first.isOneOf(INSERTS)) {
            return insert(tokens, functions);
        }
        if (first.isOneOf(WRITES)) {
            Overwrite overwrite = OverwriteParser.parse(tokens);
            if (tokens.get(1).isOneOf(BEFORE_TARGET)) {
                return UNKNOWN;
            }
            Set<Name> tables = overwrite == null ? Set.copyOf(TableReference.allIn(tokens)) : Set.of(overwrite.table());
            return new ParsedSql(Effect.CHANGE, tables, functions, null, overwrite);
        }
        if (first.isOneOf(SETTINGS)) {
            return new ParsedSql(setting(tokens), Set.of(), functions, null, null);
        }
        return first.isOneOf(ENDS) ? of(Effect.ROLLBACK) : first.isOneOf(INERT) ? of(Effect.NONE) : UNKNOWN;
    }

    private static ParsedSql query(Tokens tokens, Set<String> functions, SqlSyntax syntax) {
        Set<String> beforeWrite = Set.of("(", ")");
        for (int index = 1; tokens.get(0).is("with") && index < tokens.size(); index++) {
            if (tokens.get(index).isOneOf(WRITES) && tokens.get(index - 1).isOneOf(beforeWrite)) {
                return UNKNOWN;
            }
        }
        return new ParsedSql(
                functions.stream().anyMatch(syntax.settingFunctions()::contains) ? Effect.SETTING : Effect.NONE,
                Set.of(),
                functions,
                QueryParser.parse(tokens, syntax.nameQuote()),
                null);
    }

    private static ParsedSql insert(Tokens tokens, Set<String> functions) {
        int start = 1;
        while (tokens.get(start).isOneOf(BEFORE_TARGET)) {
            start++;
        }
        int end = tokens.afterName(start);
        Name table = Name.of(tokens.slice(start, end));
        if (table == null) {
            return UNKNOWN;
        }
        boolean onlyAdds = tokens.get(0).is("insert") && !tokens.has(Set.of("update"));
        return onlyAdds
                ? new ParsedSql(Effect.INSERT, Set.of(table), functions, null, null)
                : new ParsedSql(Effect.CHANGE, Set.of(table), functions, null, UpsertParser.parse(table, tokens));
    }

    /** Libraries set a timeout around a locking read. */
    private static Effect setting(Tokens tokens) {
        boolean harmless = tokens.list().stream()
                .anyMatch(token -> token.isName() && (token.value().endsWith("timeout") || token.is("transaction")));
        return harmless ? Effect.NONE : Effect.SETTING;
    }

    /** Whether it may change rows. */
    public boolean mayWrite() {
        return effect == Effect.UNKNOWN || !written.isEmpty() || !functions.isEmpty();
    }
}
