package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.dialect.SqlCache;
import dev.concordat.participant.internal.jdbc.dialect.SqlSyntax;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.ParsedSql;
import dev.concordat.participant.internal.support.ExpiringCache;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** The state of the guard that all connections of an instance share. Thread-safe. */
public final class LostUpdateGuard {

    private static final int MAX_TRIALS = 2_000;

    private final GlobalTables globalTables = new GlobalTables();
    private final Map<SqlSyntax, SqlCache<ParsedSql>> plans = new ConcurrentHashMap<>();
    private final ExpiringCache<String, Boolean> trials =
            new ExpiringCache<>(MAX_TRIALS, Duration.ofMinutes(1), System::nanoTime);
    private final Histories histories;

    /** {@code hasUndecidedWork} returns whether this instance has branches whose writes are not yet visible. */
    public LostUpdateGuard(BooleanSupplier hasUndecidedWork) {
        this.histories = new Histories(() -> !globalTables.isEmpty() && hasUndecidedWork.getAsBoolean());
    }

    ParsedSql parse(String sql, SqlSyntax syntax) {
        return plans.computeIfAbsent(syntax, any -> new SqlCache<>(text -> ParsedSql.parse(text, syntax)))
                .get(sql);
    }

    Histories histories() {
        return histories;
    }

    GlobalTables globalTables() {
        return globalTables;
    }

    /** Returns whether the server has recently accepted a kind of check; empty if that is unknown. */
    Optional<Boolean> isAccepted(String check) {
        return trials.get(check);
    }

    void recordTrial(String check, boolean accepted) {
        trials.put(check, accepted);
    }
}
