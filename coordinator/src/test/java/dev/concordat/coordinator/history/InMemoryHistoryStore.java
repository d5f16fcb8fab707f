package dev.concordat.coordinator.history;

import dev.concordat.coordinator.rest.ViewMapper;
import dev.concordat.coordinator.transaction.Decided;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** An in-memory history store that can fail before or after an operation takes effect. */
final class InMemoryHistoryStore implements HistoryStore {

    private static final ViewMapper VIEWS = new ViewMapper(() -> ManualClockLog.START);

    final Map<String, HistoryRow> rows = new TreeMap<>();
    final List<GapView> gaps = new ArrayList<>();
    final Map<String, OperatorAction> actions = new TreeMap<>();
    BooleanSupplier fails = () -> false;
    int statements;
    private @Nullable LogTime written;

    @Nullable
    String statusOf(TransactionId id) {
        HistoryRow historyRow = rows.get(id.value());
        return historyRow == null ? null : historyRow.status();
    }

    boolean isSummary(TransactionId id) {
        HistoryRow historyRow = rows.get(id.value());
        return historyRow != null && historyRow.view().summary() != null;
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
    public void migrate() {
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
                    .map(transaction -> HistoryRow.of(transaction, VIEWS))
                    .forEach(historyRow -> rows.merge(
                            historyRow.id(),
                            historyRow,
                            (known, given) -> given.rank() > known.rank() ? given : known));
            written = written == null ? until : LogTime.max(written, until);
        });
    }

    @Override
    public void record(List<OperatorAction> done) {
        run(() -> done.forEach(operatorAction -> actions.put(operatorAction.id(), operatorAction)));
    }

    @Override
    public void recordGap(@Nullable LogTime seen, GapView gap, LogTime until) {
        run(() -> {
            if (java.util.Objects.equals(seen, written)) {
                boolean goesOn = !gaps.isEmpty() && !gaps.getLast().to().isBefore(gap.from());
                gaps.add(goesOn ? new GapView(gaps.removeLast().from(), gap.to()) : gap);
                written = until;
            }
        });
    }

    @Override
    public void resetPosition(LogTime seen, LogTime until) {
        run(() -> written = seen.equals(written) ? until : written);
    }
}
