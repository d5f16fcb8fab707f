package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.SqlCache;
import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresTraits.Effect;
import dev.concordat.protocol.TransactionId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Caches the {@link PostgresTraits} of each SQL text. Thread-safe. */
final class PostgresRules implements SqlRules {

    private final SqlCache<PostgresTraits> cache;
    private final PostgresRules withEscapes;

    PostgresRules() {
        this(false);
    }

    private PostgresRules(boolean backslashEscapes) {
        this.cache = new SqlCache<>(sql -> PostgresTraits.parse(sql, backslashEscapes));
        this.withEscapes = backslashEscapes ? this : new PostgresRules(true);
    }

    /** Returns the rules for sessions in which {@code standard_conforming_strings} is off. */
    PostgresRules withBackslashEscapes() {
        return withEscapes;
    }

    @Override
    public PostgresTraits traits(String sql) {
        return cache.get(sql);
    }

    /** Marks all these texts as writing, because one of them wrote although it seemed to only read. */
    void markAsWrites(Collection<String> texts) {
        texts.forEach(sql -> cache.put(sql, traits(sql).asWrite()));
    }

    @Override
    public void checkAutoCommit(TransactionId transaction, String sql, Supplier<List<BranchStore>> databases) {
        PostgresTraits traits = traits(sql);
        if (traits.has(Effect.ENDS_READ_ONLY) || traits.has(Effect.WRITES_LARGE_OBJECT)) {
            throw Refusals.autoCommitWrite(transaction, null);
        }
        if (traits.transactionCommand() != null) {
            throw Refusals.transactionCommand(transaction, traits.transactionCommand());
        }
        if (traits.has(Effect.MENTIONS_NOTIFY) || isAny(databases, database -> database.mayNotify(traits.code()))) {
            throw PostgresRefusals.autoCommitNotify(transaction);
        }
    }

    @Override
    public boolean isPlainQuery(String sql, Supplier<List<BranchStore>> databases) {
        PostgresTraits traits = traits(sql);
        return traits.likelyReadOnly()
                && !traits.has(Effect.MENTIONS_NOTIFY)
                && !traits.has(Effect.LOCKS_OR_CONFIGURES)
                && !traits.has(Effect.ENDS_READ_ONLY)
                && !traits.has(Effect.WRITES_LARGE_OBJECT)
                && !mayTakeAdvisoryLock(sql, databases)
                && !mayTakeSessionLock(sql, databases)
                && !isAny(databases, database -> database.mayNotify(traits.code()));
    }

    @Override
    public boolean mayLeaveReadOnlyTransaction(String sql) {
        PostgresTraits traits = traits(sql);
        return traits.has(Effect.ENDS_READ_ONLY) || traits.transactionCommand() != null;
    }

    @Override
    public boolean mayTakeSessionLock(String sql, Supplier<List<BranchStore>> databases) {
        PostgresTraits traits = traits(sql);
        return traits.takesSessionLock() || isAny(databases, database -> database.mayLockSession(traits.code()));
    }

    @Override
    public String releaseSessionLocks() {
        return "select pg_catalog.pg_advisory_unlock_all()";
    }

    @Override
    public boolean mayTakeAdvisoryLock(String sql, Supplier<List<BranchStore>> databases) {
        PostgresTraits traits = traits(sql);
        return traits.has(Effect.LOCKS_TRANSACTION) || isAny(databases, database -> database.mayLock(traits.code()));
    }

    private static boolean isAny(Supplier<List<BranchStore>> databases, Predicate<BranchStore> condition) {
        for (BranchStore database : databases.get()) {
            if (condition.test(database)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean maySetVariableByFunction(String sql) {
        return SettingNames.mayOccurIn(sql);
    }

    @Override
    public String withParameters(String sql, Map<Integer, @Nullable Object> parameters) {
        return SettingNames.resolve(sql, parameters);
    }
}
