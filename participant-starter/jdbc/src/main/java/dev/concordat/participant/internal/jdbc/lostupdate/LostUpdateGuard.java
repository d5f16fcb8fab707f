package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.dialect.SqlCache;
import dev.concordat.participant.internal.jdbc.dialect.SqlSyntax;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.ParsedSql;
import dev.concordat.participant.internal.support.ExpiringCache;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The state of the guard that all connections of an instance share. Thread-safe. */
public final class LostUpdateGuard {

    private static final int MAX_TABLES = 100_000;
    private static final int MAX_TRIALS = 2_000;

    private final Set<String> globalTables = ConcurrentHashMap.newKeySet();
    private final Map<SqlSyntax, SqlCache<ParsedSql>> plans = new ConcurrentHashMap<>();
    private final ExpiringCache<String, Boolean> trials =
            new ExpiringCache<>(MAX_TRIALS, Duration.ofMinutes(1), System::nanoTime);
    private final Histories histories = new Histories();

    ParsedSql parse(String sql, SqlSyntax syntax) {
        return plans.computeIfAbsent(syntax, any -> new SqlCache<>(text -> ParsedSql.parse(text, syntax)))
                .get(sql);
    }

    Histories histories() {
        return histories;
    }

    /** Records that a global transaction writes the table. */
    void addGlobalTable(Name table) {
        if (!isGlobalTable(table) && globalTables.size() < MAX_TABLES) {
            globalTables.add(table.value());
        }
    }

    boolean isGlobalTable(Name table) {
        return globalTables.contains(table.value());
    }

    /** Returns whether the server has recently accepted a kind of check; empty if that is unknown. */
    Optional<Boolean> isAccepted(String check) {
        return trials.get(check);
    }

    void recordTrial(String check, boolean accepted) {
        trials.put(check, accepted);
    }
}
