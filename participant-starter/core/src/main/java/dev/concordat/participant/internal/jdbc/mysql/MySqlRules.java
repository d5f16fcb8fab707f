package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Caches the {@link MySqlTraits} of each SQL text, with a size limit and an expiry. Thread-safe. */
final class MySqlRules implements SqlRules {

    private static final int MAX_REMEMBERED = 2_000;
    private static final Duration KEPT = Duration.ofHours(1);

    private final ExpiringCache<String, MySqlTraits> remembered =
            new ExpiringCache<>(MAX_REMEMBERED, KEPT, System::nanoTime);

    @Override
    public MySqlTraits traits(String sql) {
        return remembered.get(sql).orElseGet(() -> {
            MySqlTraits found = MySqlTraits.read(sql);
            remembered.put(sql, found);
            return found;
        });
    }

    @Override
    public void checkAutoCommit(TransactionId transaction, String sql, Supplier<List<BranchStore>> databases) {
        MySqlTraits traits = traits(sql);
        if (traits.mayEndReadOnly()) {
            throw Refusals.writesOutside(transaction, null);
        }
        if (traits.endsTransaction() != null) {
            throw Refusals.transactionCommand(transaction, traits.endsTransaction());
        }
    }

    @Override
    public boolean mayLeaveReadOnlyTransaction(String sql) {
        MySqlTraits traits = traits(sql);
        return traits.mayEndReadOnly() || traits.endsTransaction() != null;
    }

    @Override
    public boolean precedesTransaction(String sql) {
        return traits(sql).precedesTransaction();
    }
}
