package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Overwrite;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The earlier reads that concern one target. */
final class Recollection {

    private final Target target;
    private final TransactionTrace current;
    private final List<SeenRow> rows = new ArrayList<>();

    /** The unlocked reads that may have returned the target's rows, but whose values cannot be attributed to them. */
    private final List<RowShape> uncertain = new ArrayList<>();

    private final List<TransactionTrace.Moment> reads = new ArrayList<>();
    private @Nullable Baseline baseline;
    private @Nullable RowCount count;

    Recollection(Target target, TransactionTrace current) {
        this.target = target;
        this.current = current;
    }

    void add(SeenRows seen, Origin origin) {
        RowShape shape = seen.shape();
        List<String> keys = target.keysKnownTo(shape);
        Overwrite statement = target.statement();
        boolean hasCondition =
                !statement.keys().isEmpty() || !statement.filters().isEmpty();
        boolean recognizable = shape.origin().session() == origin.session()
                && Objects.equals(shape.table().qualifier(), target.table().qualifier())
                && (!keys.isEmpty() || !hasCondition);
        List<SeenRow> found = recognizable ? seen.find(keys, target.key(keys)) : List.of();
        boolean doubtful = !recognizable || !seen.isComplete() || (!found.isEmpty() && !hasAllKeys(shape));
        for (SeenRow row : found) {
            boolean isSameRow = shape.origin().isSameAs(origin, row.readAt(), current);
            doubtful |= !isSameRow || row.readAt().maySeeUndoneWrite();
            if (isSameRow) {
                rows.add(row);
            }
        }
        if (doubtful && !seen.areLockedIn(current)) {
            uncertain.add(shape);
        }
        if (doubtful || !found.isEmpty()) {
            reads.add(doubtful ? seen.lastReadAt() : found.getLast().readAt());
        }
    }

    void addUncertain(RowShape shape) {
        uncertain.add(shape);
    }

    /** Keeps the latest one. */
    void addBaseline(@Nullable Baseline other, Origin origin) {
        if (other != null
                && other.origin() == origin.session()
                && (baseline == null || other.time() - baseline.time() > 0)) {
            baseline = other;
        }
    }

    /** Returns null unless a baseline follows all reads. A later read may have seen the changes since. */
    @Nullable
    Baseline baseline() {
        return baseline != null && reads.stream().allMatch(baseline::follows) ? baseline : null;
    }

    /** Follows the reads of rows, because a later one may have returned those that were added. */
    void addCount(RowCount read, Origin origin) {
        if (read.origin().isSameAs(origin, read.readAt(), current)
                && !read.readAt().maySeeUndoneWrite()
                && reads.stream().noneMatch(other -> other.isAfter(read.readAt()))) {
            count = read;
        }
    }

    /** Returns null unless the application has last read all rows of the target. */
    @Nullable
    RowCount count() {
        return count;
    }

    boolean isEmpty() {
        return rows.isEmpty() && uncertain.isEmpty() && count == null;
    }

    boolean hasReadInCurrentTransaction() {
        return reads.stream().anyMatch(read -> read.transaction().equals(current));
    }

    /** Whether the rows of this shape are recognized by all the target's keys. */
    boolean hasAllKeys(RowShape shape) {
        return target.keysKnownTo(shape).size() == target.statement().keys().size();
    }

    /** Returns the columns whose values the application has fetched. */
    List<Name> usedColumns() {
        Map<String, Name> columns = new LinkedHashMap<>();
        for (SeenRow row : rows) {
            row.shape().columns().stream()
                    .map(RowShape.Column::name)
                    .filter(column -> row.hasUsed(column.value()))
                    .forEach(column -> columns.putIfAbsent(column.value(), column));
        }
        return List.copyOf(columns.values());
    }

    /** Returns the rows of the latest result from which the application has fetched the column. */
    List<SeenRow> latest(String column) {
        List<SeenRow> latest = new ArrayList<>(1);
        for (SeenRow row : rows) {
            if (!row.hasUsed(column)) {
                continue;
            }
            if (!latest.isEmpty() && row.readAt().isAfter(latest.getFirst().readAt())) {
                latest.clear();
            }
            if (latest.isEmpty() || isSameRead(row, latest.getFirst())) {
                latest.add(row);
            }
        }
        return latest;
    }

    private static boolean isSameRead(SeenRow row, SeenRow other) {
        return row.readAt().equals(other.readAt()) && row.shape().equals(other.shape());
    }

    /** Whether the application may depend on an unlocked value of the column that is not among the {@link #latest}. */
    boolean mayHaveRead(String column) {
        return uncertain.stream().anyMatch(shape -> shape.mentions(column) || shape.indexOf(column) >= 0)
                || rows.stream()
                        .anyMatch(row -> !row.isLockedIn(current) && row.shape().mentions(column));
    }

    boolean mayHaveReadAnything() {
        return !uncertain.isEmpty() || rows.stream().anyMatch(row -> !row.isLockedIn(current));
    }

    /** Returns the moments at which queries took the locks that the transaction has on the target's rows. */
    Stream<TransactionTrace.Moment> locks() {
        return rows.stream()
                .filter(row -> row.isLockedIn(current) && hasAllKeys(row.shape()))
                .map(SeenRow::readAt);
    }
}
