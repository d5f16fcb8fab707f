package dev.concordat.coordinator.history;

import dev.concordat.coordinator.rest.Views;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.protocol.TransactionId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** An in-memory history store that can fail before or after an operation takes effect. */
final class NotedHistory implements HistoryStore {

    private static final Views VIEWS = new Views(() -> Ledger.START);

    final Map<String, Row> rows = new TreeMap<>();
    final List<GapView> gaps = new ArrayList<>();
    final Map<String, Action> actions = new TreeMap<>();
    BooleanSupplier fails = () -> false;
    int statements;
    private @Nullable LogTime written;

    @Nullable
    String statusOf(TransactionId id) {
        Row row = rows.get(id.value());
        return row == null ? null : row.status();
    }

    boolean isSummary(TransactionId id) {
        Row row = rows.get(id.value());
        return row != null && row.view().summary() != null;
    }

    private void run(Runnable statement) {
        statements++;
        mayFail();
        statement.run();
        mayFail();
    }

    private void mayFail() {
        if (fails.getAsBoolean()) {
            throw new IllegalStateException("the database is away");
        }
    }

    @Override
    public void prepare() {
        run(() -> {});
    }

    @Override
    public @Nullable LogTime writtenUntil() {
        mayFail();
        return written;
    }

    @Override
    public void write(List<? extends Decided> transactions, LogTime until) {
        run(() -> {
            transactions.stream()
                    .map(transaction -> Row.of(transaction, VIEWS))
                    .forEach(row ->
                            rows.merge(row.id(), row, (known, given) -> given.rank() > known.rank() ? given : known));
            written = written == null ? until : LogTime.max(written, until);
        });
    }

    @Override
    public void record(List<Action> done) {
        run(() -> done.forEach(action -> actions.put(action.id(), action)));
    }

    @Override
    public void skip(@Nullable LogTime seen, GapView gap, LogTime until) {
        run(() -> {
            if (java.util.Objects.equals(seen, written)) {
                boolean goesOn = !gaps.isEmpty() && !gaps.getLast().to().isBefore(gap.from());
                gaps.add(goesOn ? new GapView(gaps.removeLast().from(), gap.to()) : gap);
                written = until;
            }
        });
    }

    @Override
    public void purge(Instant endedBefore) {
        run(() -> rows.values().removeIf(row -> row.endedAt().isBefore(endedBefore)));
    }
}
