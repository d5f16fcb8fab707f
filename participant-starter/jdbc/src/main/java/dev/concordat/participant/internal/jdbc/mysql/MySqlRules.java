package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.SqlCache;
import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.function.Supplier;

/** Caches the {@link MySqlTraits} of each SQL text. Thread-safe. */
final class MySqlRules implements SqlRules {

    private final SqlCache<MySqlTraits> cache;

    /** {@code backslashEscapes} is false for sessions in the SQL mode {@code NO_BACKSLASH_ESCAPES}. */
    MySqlRules(boolean backslashEscapes) {
        this.cache = new SqlCache<>(sql -> MySqlTraits.parse(sql, backslashEscapes));
    }

    @Override
    public MySqlTraits traits(String sql) {
        return cache.get(sql);
    }

    @Override
    public void checkAutoCommit(TransactionId transaction, String sql, Supplier<List<BranchStore>> databases) {
        MySqlTraits traits = traits(sql);
        if (traits.mayEndReadOnly()) {
            throw Refusals.autoCommitWrite(transaction, null);
        }
        if (traits.runsProgram()) {
            throw Guards.refuse(
                    transaction,
                    "a stored program outside a local transaction is rejected, because it could switch"
                            + " read-only mode off and commit. Put @Transactional on the method");
        }
        if (traits.transactionCommand() != null) {
            throw Refusals.transactionCommand(transaction, traits.transactionCommand());
        }
    }

    @Override
    public boolean isPlainQuery(String sql, Supplier<List<BranchStore>> databases) {
        MySqlTraits traits = traits(sql);
        return traits.likelyReadOnly() && !traits.mayEndReadOnly() && !traits.hasLastingEffect();
    }

    @Override
    public boolean mayLeaveReadOnlyTransaction(String sql) {
        MySqlTraits traits = traits(sql);
        return traits.mayEndReadOnly() || traits.transactionCommand() != null;
    }

    @Override
    public boolean mayTakeSessionLock(String sql, Supplier<List<BranchStore>> databases) {
        return traits(sql).takesSessionLock();
    }

    @Override
    public String releaseSessionLocks() {
        return "do release_all_locks()";
    }

    @Override
    public boolean precedesTransaction(String sql) {
        return traits(sql).precedesTransaction();
    }
}
