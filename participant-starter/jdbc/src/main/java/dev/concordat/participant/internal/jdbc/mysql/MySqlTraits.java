package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.SqlSearch;
import dev.concordat.participant.internal.jdbc.dialect.SqlSearch.Searched;
import dev.concordat.participant.internal.jdbc.dialect.SqlTraits;
import dev.concordat.participant.internal.jdbc.dialect.VariableChange;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The properties of an SQL text in MySQL or MariaDB.
 *
 * @param hasLastingEffect whether it does something that read-only mode allows, and that later statements depend on
 * @param runsProgram whether it runs other statements, each of which may be a transaction of its own
 * @param mayEndReadOnly whether it may switch off read-only mode
 * @param precedesTransaction whether it only sets the characteristics of the next transaction
 * @param targets the tables that its statements write directly, as far as the text shows them
 */
record MySqlTraits(
        @Nullable String transactionCommand,
        boolean usesSavepoint,
        boolean rollsBackToSavepoint,
        boolean setsSessionState,
        boolean changesSchema,
        boolean likelyReadOnly,
        boolean onlyInserts,
        boolean takesSnapshot,
        boolean hasLastingEffect,
        boolean takesSessionLock,
        boolean releasesSessionLock,
        boolean runsProgram,
        boolean mayEndReadOnly,
        boolean precedesTransaction,
        boolean onlyReportsLastResult,
        VariableChange variableChange,
        List<Table> targets)
        implements SqlTraits {

    private static final String NAME = "(`[^`]++`|[\\p{L}\\p{N}_$]++)";
    private static final String TABLE = NAME + "(?:\\s*+\\.\\s*+" + NAME + ")?+";
    private static final String MODIFIERS = "\\s*+(?:(?:low_priority|high_priority|delayed|quick|ignore)\\s++)*+";

    private static final Pattern SET_STATEMENT = pattern("^set\\s+statement\\b.*?\\bfor\\s+");
    private static final Pattern COMMAND = pattern("(commit|begin(?=(?:\\s+work)?$)|start\\s+transaction"
            + "|rollback(?!\\s+(?:work\\s+)?to\\b)|xa\\s+(?!recover)\\w+)\\b");
    private static final Pattern SETS_AUTOCOMMIT =
            pattern("set\\b(?:.*,)?\\s*+(?:(?:@@)?(?:session|local)\\b|@@)?[\\s.`]*+autocommit[\\s`]*+:?=");
    private static final SqlSearch SAVEPOINT =
            new SqlSearch(pattern("\\b(?:savepoint|rollback)\\b"), "savepoint", "rollback");
    private static final Pattern ROLLBACK_TO_SAVEPOINT = pattern("rollback\\s+(?:work\\s+)?to\\b");
    private static final Pattern SETS_SESSION = pattern("(?:set\\b(?!\\s+(?:transaction|statement)\\b)|use\\b)");
    private static final Pattern USE = pattern("use\\b");
    private static final Pattern SETS_TRANSACTION = pattern("set\\s+transaction\\b");
    private static final Pattern QUERY = pattern("[(\\s]*(?:select|with|values|table|show)\\b");
    private static final SqlSearch WRITES = new SqlSearch(
            pattern("\\b(?:insert|update|delete|share|into|nextval)\\b"),
            "insert",
            "update",
            "delete",
            "share",
            "into",
            "nextval");
    private static final Pattern INSERT = pattern("insert\\b");
    private static final SqlSearch UPDATE = new SqlSearch(pattern("\\bupdate\\b"), "update");
    private static final SqlSearch LASTING_EFFECT =
            new SqlSearch(pattern("\\b(?:get_lock|sql_calc_found_rows)\\b"), "lock", "found");
    private static final SqlSearch SESSION_LOCK = new SqlSearch(pattern("\\bget_lock\\b"), "lock");
    private static final SqlSearch SESSION_UNLOCK =
            new SqlSearch(pattern("\\brelease_(?:lock|all_locks)\\s*\\("), "lock");
    private static final Pattern REPORTS_LAST_RESULT = pattern("show\\s+(?:count\\(\\*\\)\\s+)?(?:warnings|errors)\\b.*"
            + "|select(?:\\s*(?:(?:row_count|found_rows)\\(\\)|@@[\\w.]+_count)(?:\\s+as\\s+\\w+)?\\s*,?)+");
    private static final SqlSearch FROM = new SqlSearch(pattern("\\bfrom\\b"), "from");
    private static final Pattern PROGRAM =
            pattern("(?:\\{\\s*)?(?:call|execute|begin\\s+not|if|case|loop|while|repeat|for)\\b");
    private static final SqlSearch READ_WRITE =
            new SqlSearch(pattern("\\bread\\s+write\\b|\\bset\\b[^;]*(?:transaction|tx)_read_only"), "read");

    /** An update of several tables is left out: it may only read some of them. */
    private static final List<Pattern> TARGETS = List.of(
            pattern("(?:insert|replace)\\b" + MODIFIERS + "(?:into\\b\\s*+)?+" + TABLE),
            pattern("update\\b" + MODIFIERS + TABLE + "\\s*(?:as\\s+)?(?:[\\w`]+\\s+)?set\\b"),
            pattern("delete\\b" + MODIFIERS + "from\\b\\s*+" + TABLE),
            pattern("load\\s.*?\\binto\\s+table\\b\\s*+" + TABLE));

    /** A table as a statement names it; {@code schema} is null if the name is not qualified. */
    record Table(@Nullable String schema, String name) {}

    private static Pattern pattern(String regex) {
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    }

    static MySqlTraits parse(String sql, boolean backslashEscapes) {
        List<String> statements = SqlScanner.statements(sql, backslashEscapes);
        List<String> commands = statements.stream()
                .map(statement -> SET_STATEMENT.matcher(statement).replaceFirst(""))
                .toList();
        List<Searched> searched = statements.stream().map(Searched::of).toList();
        return new MySqlTraits(
                matches(commands, COMMAND)
                        .map(match -> match.group(1).toUpperCase(Locale.ROOT))
                        .findFirst()
                        .or(() -> matches(commands, SETS_AUTOCOMMIT).findAny().map(match -> "SET AUTOCOMMIT"))
                        .orElse(null),
                searched.stream().anyMatch(SAVEPOINT::occursIn),
                matches(statements, ROLLBACK_TO_SAVEPOINT).findAny().isPresent(),
                matches(statements, SETS_SESSION).findAny().isPresent(),
                matches(statements, USE).findAny().isPresent(),
                searched.stream().allMatch(MySqlTraits::isQuery),
                matches(commands, INSERT).count() == commands.size()
                        && searched.stream().noneMatch(UPDATE::occursIn),
                searched.stream().anyMatch(statement -> isQuery(statement) && FROM.occursIn(statement)),
                searched.stream()
                        .anyMatch(statement -> LASTING_EFFECT.occursIn(statement)
                                || statement.code().contains(":=")),
                searched.stream().anyMatch(SESSION_LOCK::occursIn),
                searched.stream().anyMatch(SESSION_UNLOCK::occursIn),
                matches(commands, PROGRAM).findAny().isPresent(),
                searched.stream().anyMatch(READ_WRITE::occursIn),
                statements.size() == 1
                        && SETS_TRANSACTION.matcher(statements.get(0)).lookingAt(),
                statements.stream().allMatch(REPORTS_LAST_RESULT.asMatchPredicate()),
                statements.stream()
                        .map(statement -> SETS_SESSION.matcher(statement).lookingAt()
                                ? MySqlAssignments.of(statement)
                                : VariableChange.NONE)
                        .reduce(VariableChange::and)
                        .orElse(VariableChange.NONE),
                TARGETS.stream()
                        .flatMap(target -> matches(statements, target))
                        .map(MySqlTraits::table)
                        .distinct()
                        .toList());
    }

    @Override
    public boolean returnsChangedRows() {
        return !targets.isEmpty();
    }

    private static boolean isQuery(Searched statement) {
        return QUERY.matcher(statement.code()).lookingAt() && !WRITES.occursIn(statement);
    }

    private static Stream<Matcher> matches(List<String> statements, Pattern pattern) {
        return statements.stream().map(pattern::matcher).filter(Matcher::lookingAt);
    }

    private static Table table(Matcher match) {
        String first = match.group(1).replace("`", "");
        return match.group(2) == null
                ? new Table(null, first)
                : new Table(first, match.group(2).replace("`", ""));
    }
}
