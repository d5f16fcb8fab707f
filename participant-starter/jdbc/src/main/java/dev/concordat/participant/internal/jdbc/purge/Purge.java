package dev.concordat.participant.internal.jdbc.purge;

import dev.concordat.participant.internal.jdbc.purge.PurgedTable.Cursor;
import dev.concordat.participant.internal.jdbc.purge.PurgedTable.Row;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;

/**
 * Purges one participant's rows from a table, in batches that read a fixed number of rows.
 *
 * <p>A pass reads only the ranges in which the previous pass has left rows, and what lies beyond. It therefore skips the
 * rows of other participants and dead index entries. A row can appear in a skipped range, such as that of a branch that
 * was prepared for long, so some passes read the table from its start. Any number of instances may purge the same table.
 * Only {@link #backlog} is thread-safe.
 */
public final class Purge<T> {

    /** How often to call {@link #runIfDue}, and how long one call continues. */
    public static final Duration TICK = Duration.ofMillis(100);

    /** A row counts as overdue once it has outlived the retention by this long. */
    static final Duration OVERDUE = Duration.ofDays(1);

    static final int READ_BATCH = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(Purge.class);
    private static final int DELETE_BATCH = 500;
    private static final Duration PAUSE_PER_DELETED_ROW = Duration.ofNanos(200_000);
    private static final Duration PAUSE_PER_KEPT_ROW = Duration.ofNanos(500_000);
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MAX_INTERVAL = Duration.ofSeconds(30);

    /** After a pass from the start, the next one waits this many times as long as its reads took. */
    private static final int FULL_PASS_REST = 50;

    private final String name;
    private final String source;
    private final PurgedTable<T> table;
    private final Duration retention;
    private final LongSupplier nanos;
    private UnreadIndexRanges ranges = new UnreadIndexRanges();
    private boolean fullPass = true;
    private long readNanos;
    private long fullPassDue;
    private long due;
    private @Nullable String reportedProblem;
    private Backlog seen;
    private Backlog kept;
    private Backlog lastPass;
    private volatile @Nullable Backlog backlog;

    /**
     * The rows that the last pass has left, or that the running pass has found if those are older or more.
     *
     * @param oldest the age of the oldest one at {@code atNanos}
     */
    public record Backlog(Duration oldest, long overdue, long atNanos) {

        Backlog add(Backlog later) {
            return new Backlog(max(oldestAt(later.atNanos), later.oldest), overdue + later.overdue, later.atNanos);
        }

        Backlog worst(Backlog later) {
            return new Backlog(add(later).oldest, Math.max(overdue, later.overdue), later.atNanos);
        }

        Duration oldestAt(long now) {
            return oldest.isZero() ? oldest : oldest.plusNanos(now - atNanos);
        }
    }

    /**
     * Creates the purge without touching the database.
     *
     * @param name the table's name, for metrics and the log
     * @param source names the database in the log
     */
    public Purge(String name, String source, PurgedTable<T> table, Duration retention, LongSupplier nanos) {
        this.name = name;
        this.source = source;
        this.table = table;
        this.retention = retention;
        this.nanos = nanos;
        this.due = nanos.getAsLong();
        this.kept = backlogOf(List.of());
        this.seen = kept;
        this.lastPass = kept;
    }

    /** Returns the pause between two passes, which is shorter for a short retention. */
    public Duration interval() {
        return retention.compareTo(MAX_INTERVAL) > 0 ? MAX_INTERVAL : max(MIN_INTERVAL, retention);
    }

    /** Delays the next batch. */
    public void postpone(Duration pause) {
        due = nanos.getAsLong() + pause.toNanos();
    }

    /** Runs the batches that are due, for at most about one {@link #TICK}. */
    public void runIfDue() {
        long start = nanos.getAsLong();
        for (long now = start; now - due >= 0 && now - start < TICK.toNanos(); now = nanos.getAsLong()) {
            // This pause applies if the batch throws an Error.
            postpone(interval());
            postpone(step());
        }
    }

    /** Runs one batch and returns how long to wait before the next. A lasting problem is logged once. */
    public Duration step() {
        try {
            Duration pause = batch();
            reportedProblem = null;
            return pause == null ? interval() : pause;
        } catch (RuntimeException e) {
            String problem = Objects.requireNonNullElse(
                    NestedExceptionUtils.getMostSpecificCause(e).getMessage(), e.toString());
            if (!problem.equals(reportedProblem)) {
                reportedProblem = problem;
                LOG.warn(
                        "Could not purge a table and will retry, table={}, dataSource={}, problem={}",
                        name,
                        source,
                        problem);
            }
            return interval();
        }
    }

    /** Runs the rest of the pass without pauses, and throws if a batch fails. */
    public void finishPass() {
        boolean more = true;
        while (more) {
            more = batch() != null;
        }
    }

    /** Returns the pause before the next batch of this pass, or null at its end. */
    private @Nullable Duration batch() {
        long start = nanos.getAsLong();
        if (!fullPass && ranges.isAtStartOfPass() && start - fullPassDue >= 0) {
            ranges = new UnreadIndexRanges();
            fullPass = true;
        }
        Cursor from = ranges.cursor();
        List<Row<T>> rows = table.read(from, READ_BATCH);
        readNanos += nanos.getAsLong() - start;
        Backlog reached = seen.add(backlogOf(rows));
        backlog = lastPass.worst(reached);

        List<T> expired = rows.stream()
                .filter(row -> !isYoung(row.age()))
                .map(Row::key)
                .filter(Objects::nonNull)
                .toList();
        Set<T> deleted = new HashSet<>();
        for (int i = 0; i < expired.size(); i += DELETE_BATCH) {
            deleted.addAll(table.delete(expired.subList(i, Math.min(expired.size(), i + DELETE_BATCH))));
        }
        List<Row<T>> left =
                rows.stream().filter(row -> !deleted.contains(row.key())).toList();
        seen = reached;
        kept = kept.add(backlogOf(left));
        left.stream().filter(row -> row.key() != null).forEach(row -> ranges.revisit(row.position()));
        // New rows may still appear among the young positions.
        rows.stream().filter(row -> !isYoung(row.positionAge())).forEach(row -> ranges.settle(row.position()));

        Row<T> last = rows.isEmpty() ? null : rows.get(rows.size() - 1);
        if (last == null || rows.size() < READ_BATCH || isBeyondExpiredRows(last)) {
            endPass();
            return null;
        }
        // Rows with the last position may follow. They are skipped only if reading them again would make no progress.
        ranges.advance(new Cursor(
                last.position(), !deleted.isEmpty() || !last.position().equals(from.value())));
        return PAUSE_PER_DELETED_ROW
                .multipliedBy(deleted.size())
                .plus(PAUSE_PER_KEPT_ROW.multipliedBy(expired.size() - deleted.size()));
    }

    private boolean isBeyondExpiredRows(Row<T> row) {
        return row.positionAge().isNegative() || (isYoung(row.age()) && isYoung(row.positionAge()));
    }

    private void endPass() {
        ranges.endPass();
        if (fullPass) {
            fullPassDue = nanos.getAsLong() + readNanos * FULL_PASS_REST;
        }
        fullPass = false;
        readNanos = 0;
        lastPass = kept;
        backlog = kept;
        kept = backlogOf(List.of());
        seen = kept;
    }

    private Backlog backlogOf(List<Row<T>> rows) {
        List<Duration> ages =
                rows.stream().filter(row -> row.key() != null).map(Row::age).toList();
        return new Backlog(
                ages.stream().reduce(Duration.ZERO, Purge::max),
                ages.stream().filter(age -> !isYoung(age.minus(OVERDUE))).count(),
                nanos.getAsLong());
    }

    private boolean isYoung(Duration age) {
        return age.compareTo(retention) < 0;
    }

    private static Duration max(Duration a, Duration b) {
        return a.compareTo(b) >= 0 ? a : b;
    }

    public String name() {
        return name;
    }

    /** Returns the current backlog; null until the table has been read. */
    @Nullable
    public Backlog backlog() {
        Backlog last = backlog;
        long now = nanos.getAsLong();
        return last == null ? null : new Backlog(last.oldestAt(now), last.overdue(), now);
    }
}
