package dev.concordat.coordinator.history;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Deletes expired history and creates the next days' partitions, in passes that consist of bounded steps. It needs its
 * own thread and connection, so that it never delays the writer. Only {@link #oldestAge} is thread-safe.
 */
final class HistoryPurge {

    /** Rows that one step reads. */
    static final int BATCH_SIZE = 5_000;

    private static final Duration MAX_INTERVAL = Duration.ofHours(1);
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);
    private static final String ACTIONS = "history_action";

    private final JdbcClient database;
    private final DailyPartitions partitions;
    private final Duration retention;
    private final InstantSource clock;
    private final Deque<Runnable> steps = new ArrayDeque<>();
    private Instant nextPass = Instant.MIN;
    private volatile @Nullable Instant oldest;

    HistoryPurge(DataSource source, Duration retention, InstantSource clock) {
        this.database = JdbcClient.create(source);
        this.partitions = new DailyPartitions(database);
        this.retention = retention;
        this.clock = clock;
    }

    /**
     * Runs the next step, if one is due. If it throws, the pass continues with the next table, and the next pass starts
     * within a minute.
     *
     * @return whether the pass has more steps
     */
    boolean step() {
        Instant now = clock.instant();
        if (steps.isEmpty()) {
            if (now.isBefore(nextPass)) {
                return false;
            }
            nextPass = now.plus(MAX_INTERVAL);
            schedulePassBy(now.plus(retention.dividedBy(24)));
            steps.add(() -> plan(now));
        }
        try {
            steps.remove().run();
        } catch (RuntimeException failure) {
            schedulePassBy(now.plus(RETRY_DELAY));
            throw failure;
        }
        return !steps.isEmpty();
    }

    /** Abandons the pass and the measurement, because another node purges now. */
    void reset() {
        steps.clear();
        partitions.clearCache();
        nextPass = Instant.MIN;
        oldest = null;
    }

    /** Returns the time since the oldest row ended; zero if the last pass found none. */
    Duration oldestAge() {
        Instant endedAt = oldest;
        return endedAt == null ? Duration.ZERO : Duration.between(endedAt, clock.instant());
    }

    private void schedulePassBy(Instant latest) {
        if (latest.isBefore(nextPass)) {
            nextPass = latest;
        }
    }

    private void plan(Instant now) {
        Instant cutoff = now.minus(retention);
        boolean byDays = retention.compareTo(Duration.ofDays(1)) >= 0;
        steps.add(this::measureOldest);
        steps.add(() -> partitions.createAhead(now));
        for (LocalDate day : partitions.existing()) {
            Runnable deleteRows = () -> deleteBatch(DailyPartitions.nameOf(day), "ended_at", cutoff, "");
            if (!DailyPartitions.startOf(day.plusDays(1)).isAfter(cutoff)) {
                steps.add(() -> {
                    if (!partitions.dropIfEndedBefore(day, cutoff)) {
                        steps.addFirst(deleteRows);
                    }
                });
            } else if (!byDays && DailyPartitions.startOf(day).isBefore(cutoff)) {
                steps.add(deleteRows);
            }
        }
        steps.add(() -> deleteBatch(ACTIONS, "done_at", cutoff, ""));
        steps.add(() -> database.sql("delete from history_gap where created_to < :moment")
                .param("moment", cutoff.atOffset(ZoneOffset.UTC))
                .update());
        steps.add(this::measureOldest);
    }

    /** Advances by primary key, so that a pass reads no row twice, whether it deleted or kept that row. */
    private void deleteBatch(String table, String column, Instant cutoff, String after) {
        database.sql("""
                with batch as (
                    select ctid, id, %2$s < :moment as expired from %1$s where id > :after order by id limit %3$d
                ), deleted as (
                    delete from %1$s where ctid = any(array(select ctid from batch where expired))
                )
                select max(id) from batch having count(*) = %3$d
                """.formatted(table, column, BATCH_SIZE))
                .param("moment", cutoff.atOffset(ZoneOffset.UTC))
                .param("after", after)
                .query(String.class)
                .optional()
                .ifPresent(last -> steps.addFirst(() -> deleteBatch(table, column, cutoff, last)));
    }

    /** Reads each table's first row. Ids sort by time, and the time columns have no index that orders them. */
    private void measureOldest() {
        oldest = Stream.concat(
                        firstTime(ACTIONS, "done_at"),
                        partitions.existing().stream()
                                .flatMap(day -> firstTime(DailyPartitions.nameOf(day), "ended_at")))
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    private Stream<Instant> firstTime(String table, String column) {
        return database
                .sql("select " + column + " from " + table + " order by id limit 1")
                .query(OffsetDateTime.class)
                .optional()
                .map(OffsetDateTime::toInstant)
                .stream();
    }
}
