package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.ParsedSql;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.Overwrites;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** What data-access libraries know about the current local transaction, and its SQL does not show. One thread uses it. */
public final class LibraryHints {

    private final Set<String> queries = new HashSet<>();
    private final Set<String> exemptions = new HashSet<>();
    private boolean wantsBaseline = true;
    private @Nullable Baseline baseline;

    private LibraryHints() {}

    /** Records that the application has the result of this query, although it may not have been sent in this transaction. */
    public static void addCachedQuery(String sql) {
        if (!Overwrites.areAllowed()) {
            current().ifPresent(hints -> hints.queries.add(sql));
        }
    }

    /** Like {@link #addCachedQuery}, for any row of a table, whose name is given as in SQL. */
    public static void addCachedTable(String table) {
        addCachedQuery(queryOf(table));
    }

    /** Lets the rest of the local transaction overwrite the rows of a table, whose name is given as in SQL. */
    public static void exempt(String table) {
        current().ifPresent(hints -> hints.exemptions.add(queryOf(table)));
    }

    /** Returns true once in each local transaction that may write. */
    public static boolean requestBaseline() {
        LibraryHints hints = TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                ? null
                : current().orElse(null);
        if (hints == null || !hints.wantsBaseline) {
            return false;
        }
        hints.wantsBaseline = false;
        return true;
    }

    static void setBaseline(@Nullable Baseline baseline) {
        current().ifPresent(hints -> hints.baseline = baseline);
    }

    /** Returns the baseline of the first read from a cache. */
    static @Nullable Baseline baseline() {
        return current().map(hints -> hints.baseline).orElse(null);
    }

    private static String queryOf(String table) {
        return "select * from " + table;
    }

    private static Optional<LibraryHints> current() {
        return LocalTransactions.innermost().map(local -> local.attachment(LibraryHints.class, LibraryHints::new));
    }

    static boolean isCached(Name table, Function<String, ParsedSql> parser) {
        return current().filter(hints -> reads(hints.queries, table, parser)).isPresent();
    }

    static boolean isExempt(Name table, Function<String, ParsedSql> parser) {
        return current().filter(hints -> reads(hints.exemptions, table, parser)).isPresent();
    }

    private static boolean reads(Set<String> queries, Name table, Function<String, ParsedSql> parser) {
        return !queries.isEmpty()
                && queries.stream()
                        .flatMap(sql -> Stream.ofNullable(parser.apply(sql).query()))
                        .flatMap(query -> query.tables().stream())
                        .anyMatch(read -> read.table().value().equals(table.value()));
    }
}
