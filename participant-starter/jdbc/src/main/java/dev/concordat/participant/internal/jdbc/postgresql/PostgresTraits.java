package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.SqlSearch;
import dev.concordat.participant.internal.jdbc.dialect.SqlSearch.Searched;
import dev.concordat.participant.internal.jdbc.dialect.SqlTraits;
import dev.concordat.participant.internal.jdbc.dialect.VariableChange;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresScanner.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The few properties of an SQL text that the server would reveal only when it is too late. Whether a statement writes
 * is not decided here, but by the server.
 *
 * @param transactionCommand the command in the text that begins or ends a transaction; null if there is none
 * @param likelyReadOnly whether it most likely writes nothing and locks no row; a function that it calls still may
 * @param code the text without comments, and without the literals that are only data
 */
record PostgresTraits(
        @Nullable String transactionCommand,
        Set<Effect> effects,
        boolean likelyReadOnly,
        boolean onlyInserts,
        VariableChange variableChange,
        String code)
        implements SqlTraits {

    private static final Pattern QUERY = Pattern.compile("[(\\s]*(?:select|with|values|table)\\b");
    private static final SqlSearch WRITES = new SqlSearch(
            Pattern.compile("\\b(?:insert|update|delete|merge|share|into|nextval|setval)\\b"),
            "insert",
            "update",
            "delete",
            "merge",
            "share",
            "into",
            "val");
    private static final Pattern INSERT = Pattern.compile("insert\\b");
    private static final SqlSearch UPDATE = new SqlSearch(Pattern.compile("\\bupdate\\b"), "update");
    private static final Pattern RETURNING =
            Pattern.compile("(?s)(?:insert|update|delete|merge|with)\\b.*\\breturning\\b");
    private static final Pattern WITHOUT_SNAPSHOT = Pattern.compile("(?:set|reset|lock)\\b");
    private static final Pattern COMMAND =
            Pattern.compile("(commit|abort|end|begin|start\\s+transaction|prepare\\s+transaction"
                    + "|rollback(?!\\s+(?:(?:work|transaction)\\s+)?to\\b))\\b");

    /** Statements whose literals are SQL, or name a setting. */
    private static final Pattern HAS_BODY =
            Pattern.compile("(?:do|create\\s+(?:or\\s+replace\\s+)?(?:function|procedure))\\b");

    private static final SqlSearch RUNS_LITERALS =
            new SqlSearch(Pattern.compile("set_config|pg_settings|query_to_xml"), "config", "settings", "xml");

    /** What a text may do. Each is a {@link SqlSearch} in its {@link PostgresTraits#code}. */
    enum Effect {
        /** NOTIFY or LISTEN occurs at all, even as a column name. */
        MENTIONS_NOTIFY("\\b(?:notify|listen|unlisten)\\b|pg_notify\\b", "notify", "listen"),
        NOTIFIES("(?:^|;)\\s*notify\\b|\\bpg_notify\"?\\s*\\(", "notify"),
        MENTIONS_LOCK_TIMEOUT("lock_timeout", "timeout"),
        USES_SAVEPOINT("(?:^|;)(?:savepoint|release|rollback)\\b", "savepoint", "release", "rollback"),
        ROLLS_BACK_TO_SAVEPOINT("\\brollback\\s+(?:(?:work|transaction)\\s+)?to\\b", "rollback"),
        SETS_SESSION(
                "(?:^|;|\\bbegin\\b)\\s*(?:set\\s++(?!local\\b|transaction\\b|constraints\\b)|reset\\s|discard\\s)",
                "set",
                "discard"),
        SETS_SCHEMA(
                "search_path|\\bset\\s+(?:(?:local|session)\\s+)?schema\\s*'|\\breset\\s+all\\b",
                "search",
                "schema",
                "reset"),
        /** Takes an advisory lock or changes a setting, which read-only mode allows. */
        LOCKS_OR_CONFIGURES("pg_(?:try_)?advisory_|set_config", "advisory", "config"),
        /** Takes an advisory lock that ends with the transaction. */
        LOCKS_TRANSACTION("pg_(?:try_)?advisory_xact_lock", "advisory"),
        /** Takes an advisory lock that outlives the transaction. */
        LOCKS_SESSION("pg_(?:try_)?advisory_lock", "advisory"),
        UNLOCKS_SESSION("pg_advisory_unlock", "advisory"),
        /** Switches off the read-only mode in which it is meant to run. */
        ENDS_READ_ONLY("\\bread\\s+write\\b|transaction_read_only", "read"),
        /** A read-only transaction does not prevent that before PostgreSQL 16. A call in a stored function is not detected. */
        WRITES_LARGE_OBJECT(
                "\\b(?:lo_(?:create?|from_bytea|import|put|truncate(?:64)?|unlink)|lowrite)\\b\"?\\s*\\(",
                "creat",
                "bytea",
                "import",
                "put",
                "truncate",
                "unlink",
                "lowrite");

        @SuppressWarnings("ImmutableEnumChecker") // Its list is immutable.
        private final SqlSearch search;

        Effect(String regex, String... keywords) {
            this.search = new SqlSearch(Pattern.compile(regex), keywords);
        }

        boolean occursIn(String code) {
            return search.occursIn(Searched.of(code));
        }
    }

    static PostgresTraits parse(String sql, boolean backslashEscapes) {
        List<Statement> statements = PostgresScanner.statements(sql, backslashEscapes);
        String code = statements.stream()
                // SHOW names a setting without changing it.
                .filter(statement -> !statement.code().startsWith("show"))
                .flatMap(statement -> executedTexts(statement, backslashEscapes))
                .collect(Collectors.joining(";"));
        Searched searched = Searched.of(code);
        return new PostgresTraits(
                statements.stream()
                        .map(statement -> COMMAND.matcher(statement.code()))
                        .filter(Matcher::lookingAt)
                        .map(command -> command.group(1).replaceAll("\\s+", " ").toUpperCase(Locale.ROOT))
                        .findFirst()
                        .orElse(null),
                Stream.of(Effect.values())
                        .filter(effect -> effect.search.occursIn(searched))
                        .collect(Collectors.toUnmodifiableSet()),
                allBeginWith(QUERY, statements) && !WRITES.occursIn(searched),
                allBeginWith(INSERT, statements)
                        && statements.stream().noneMatch(statement -> UPDATE.occursIn(statement.searched())),
                statements.stream()
                        .map(statement -> PostgresAssignments.of(statement, setsSession(statement, backslashEscapes)))
                        .reduce(VariableChange::and)
                        .orElse(VariableChange.NONE),
                code);
    }

    private static boolean setsSession(Statement statement, boolean backslashEscapes) {
        return runsLiterals(statement)
                ? executedTexts(statement, backslashEscapes).anyMatch(Effect.SETS_SESSION::occursIn)
                : Effect.SETS_SESSION.search.occursIn(statement.searched());
    }

    private static boolean runsLiterals(Statement statement) {
        return HAS_BODY.matcher(statement.code()).lookingAt() || RUNS_LITERALS.occursIn(statement.searched());
    }

    private static Stream<String> executedTexts(Statement statement, boolean backslashEscapes) {
        if (!runsLiterals(statement)) {
            return Stream.of(statement.code());
        }
        // A body can run its own literals with EXECUTE. They stay quoted, so that a first word such as "set" is no
        // command.
        Stream<String> bodies = statement.literals().stream()
                .flatMap(body -> Stream.of(body, withoutComments(body, backslashEscapes)))
                .map(body -> "'" + body + "'");
        return Stream.concat(Stream.of(statement.code()), bodies);
    }

    private static String withoutComments(String body, boolean backslashEscapes) {
        return PostgresScanner.statements(body, backslashEscapes).stream()
                .map(Statement::code)
                .collect(Collectors.joining(";"));
    }

    private static boolean allBeginWith(Pattern pattern, List<Statement> statements) {
        return statements.stream()
                .allMatch(statement -> pattern.matcher(statement.code()).lookingAt());
    }

    boolean has(Effect effect) {
        return effects.contains(effect);
    }

    /** Whether it begins with a statement that takes no snapshot, so that SET TRANSACTION may follow. SHOW has no code. */
    boolean precedesSnapshot() {
        return code.isEmpty() || WITHOUT_SNAPSHOT.matcher(code).lookingAt();
    }

    @Override
    public boolean takesSnapshot() {
        return !precedesSnapshot();
    }

    @Override
    public boolean returnsChangedRows() {
        return !likelyReadOnly
                && code.contains("returning")
                && RETURNING.matcher(code).lookingAt();
    }

    @Override
    public boolean takesSessionLock() {
        return has(Effect.LOCKS_SESSION);
    }

    @Override
    public boolean releasesSessionLock() {
        return has(Effect.UNLOCKS_SESSION);
    }

    @Override
    public boolean usesSavepoint() {
        return has(Effect.USES_SAVEPOINT);
    }

    @Override
    public boolean rollsBackToSavepoint() {
        return has(Effect.ROLLS_BACK_TO_SAVEPOINT);
    }

    @Override
    public boolean setsSessionState() {
        return has(Effect.SETS_SESSION);
    }

    @Override
    public boolean changesSchema() {
        return has(Effect.SETS_SCHEMA);
    }

    /** Returns a copy for a text that has turned out to write. */
    PostgresTraits asWrite() {
        return new PostgresTraits(transactionCommand, effects, false, onlyInserts, variableChange, code);
    }
}
