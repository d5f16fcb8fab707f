package dev.concordat.participant.internal.jdbc.purge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the purge in simulated time. A row is the millisecond at which it was written. */
class PurgeTest {

    private static final long FIRST_FOREIGN = 1_000_000_000_000L;
    private static final long START = FIRST_FOREIGN + Duration.ofDays(3).toMillis();

    /** A statement's time, including a round trip of 2 ms. */
    private static final long STATEMENT_MILLIS = 20;

    private long now = START;
    private final NavigableSet<Long> own = new TreeSet<>();
    private final Purge<Long> purge =
            new Purge<>("concordat_fence", "dataSource", new Table(), Duration.ofSeconds(1), this::nanos);
    private long foreignRows;
    private long rowsRead;
    private LongPredicate forgotten = row -> true;

    private long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(now - START);
    }

    private final class Table implements PurgedTable<Long> {

        @Override
        public List<Row<Long>> read(Cursor from, int limit) {
            List<Row<Long>> rows = new ArrayList<>();
            Long row = next(from.value().isEmpty() ? 0 : Long.parseLong(from.value()) + (from.inclusive() ? 0 : 1));
            while (row != null && rows.size() < limit) {
                Duration age = Duration.ofMillis(now - row);
                rows.add(new Row<>(row.toString(), age, age, own.contains(row) ? row : null));
                row = next(row + 1);
            }
            rowsRead += rows.size();
            now += STATEMENT_MILLIS;
            return rows;
        }

        private @Nullable Long next(long from) {
            Long next = own.ceiling(from);
            long foreign = Math.max(from, FIRST_FOREIGN);
            if (foreign < FIRST_FOREIGN + foreignRows && (next == null || foreign < next)) {
                return foreign;
            }
            return next;
        }

        @Override
        public Set<Long> delete(List<Long> expired) {
            Set<Long> deleted = expired.stream().filter(forgotten::test).collect(Collectors.toSet());
            deleted.forEach(own::remove);
            now += 2 * STATEMENT_MILLIS;
            return deleted;
        }
    }

    /** Runs the purge as its thread does, while a row is written every {@code gapMillis}; none if that is 0. */
    private void run(Duration time, int gapMillis) {
        long end = now + time.toMillis();
        long written = now;
        while (now < end) {
            purge.runIfDue();
            now += Purge.TICK.toMillis();
            for (; gapMillis > 0 && written < now; written += gapMillis) {
                own.add(written);
            }
        }
    }

    @Test
    void keepsUpWith500RowsPerSecondBehindMillionsOfForeignRowsAndOneThatMustStay() {
        foreignRows = 2_000_000;
        own.add(FIRST_FOREIGN);
        forgotten = row -> row != FIRST_FOREIGN && now - row > 10_000;

        run(Duration.ofMinutes(2), 2);
        rowsRead = 0;
        run(Duration.ofMinutes(2), 2);

        assertThat(own).hasSizeLessThan(500 * 20).startsWith(FIRST_FOREIGN);
        assertThat(rowsRead).as("the foreign rows are not read again").isLessThan(foreignRows / 2);
    }

    @Test
    void findsARowThatAppearsInASkippedRange() {
        foreignRows = 20_000;
        run(Duration.ofSeconds(3), 0);
        own.add(FIRST_FOREIGN + 5);

        run(Duration.ofSeconds(2), 0);
        assertThat(own).hasSize(1);
        run(Duration.ofSeconds(20), 0);
        assertThat(own).isEmpty();
    }

    @Test
    void rowFromAClockThatIsAYearAheadHidesNoLaterRow() {
        foreignRows = 100_000;
        long ahead = START + Duration.ofDays(365).toMillis();
        own.add(ahead);
        run(Duration.ofSeconds(5), 0);
        own.add(now);

        run(Duration.ofSeconds(4), 0);

        assertThat(own).containsExactly(ahead);
    }

    @Test
    void backlogShowsTheRowsThatAStalledPurgeLeavesUntilItRecovers() {
        LongStream.range(0, 3_000).forEach(n -> own.add(FIRST_FOREIGN + n));
        assertThat(purge.backlog()).isNull();

        forgotten = row -> {
            throw new IllegalStateException("no coordinator responded");
        };
        run(Duration.ofSeconds(3), 0);
        now += Duration.ofHours(1).toMillis();
        assertThat(backlog().oldest().toMillis()).isCloseTo(now - FIRST_FOREIGN, within(1_000L));
        assertThat(backlog().overdue()).isEqualTo(Purge.READ_BATCH);

        forgotten = row -> true;
        run(Duration.ofSeconds(3), 0);
        assertThat(backlog().oldest()).isZero();
        assertThat(backlog().overdue()).isZero();
    }

    @Test
    void waitsForItsIntervalAfterAnError() {
        own.add(FIRST_FOREIGN);
        forgotten = row -> {
            throw new NoClassDefFoundError();
        };
        assertThatThrownBy(purge::runIfDue).isInstanceOf(NoClassDefFoundError.class);
        forgotten = row -> true;

        now += Purge.TICK.toMillis();
        purge.runIfDue();
        assertThat(own).hasSize(1);

        now += purge.interval().toMillis();
        purge.runIfDue();
        assertThat(own).isEmpty();
    }

    private Purge.Backlog backlog() {
        return Objects.requireNonNull(purge.backlog());
    }
}
