package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.jdbc.dialect.BranchStore;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Caches the {@link PostgresTraits} of each SQL text, with a size limit and an expiry. Thread-safe. */
final class PostgresRules implements SqlRules {

    private static final int MAX_REMEMBERED = 2_000;
    private static final Duration KEPT = Duration.ofHours(1);

    private final ExpiringCache<String, PostgresTraits> remembered =
            new ExpiringCache<>(MAX_REMEMBERED, KEPT, System::nanoTime);

    @Override
    public PostgresTraits traits(String sql) {
        Optional<PostgresTraits> known = remembered.get(sql);
        if (known.isPresent()) {
            return known.get();
        }
        PostgresTraits found = PostgresTraits.read(sql);
        remembered.put(sql, found);
        return found;
    }

    /** Marks all these texts as writing, because one of them wrote although it seemed to only read. */
    void haveWritten(Collection<String> texts) {
        texts.forEach(sql -> remembered.put(sql, traits(sql).writing()));
    }

    @Override
    public void checkAutoCommit(TransactionId transaction, String sql, Supplier<List<BranchStore>> databases) {
        PostgresTraits traits = traits(sql);
        if (PostgresTraits.mayEndReadOnly(sql) || LargeObjects.areWrittenBy(sql)) {
            throw Refusals.writesOutside(transaction, null);
        }
        if (traits.endsTransaction() != null) {
            throw Refusals.transactionCommand(transaction, traits.endsTransaction());
        }
        if (traits.mentionsNotify() || databases.get().stream().anyMatch(database -> database.mayNotify(sql))) {
            throw PostgresRefusals.notifiesOutside(transaction);
        }
    }

    @Override
    public boolean mayLeaveReadOnlyTransaction(String sql) {
        return PostgresTraits.mayLeaveReadOnlyTransaction(sql);
    }
}
