package dev.concordat.coordinator.history;

import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Manages the partitions of {@code history_transaction}, one per day of transaction creation. Not thread-safe. */
final class DailyPartitions {

    private static final String PREFIX = "history_transaction_";
    private static final DateTimeFormatter SUFFIX_FORMAT = DateTimeFormatter.ofPattern("yyyyMMdd", Locale.ROOT);
    private static final int DAYS_AHEAD = 2;
    private static final int DELETE_BATCH_SIZE = 5_000;

    private final JdbcClient database;
    private final Set<LocalDate> created = new HashSet<>();

    DailyPartitions(JdbcClient database) {
        this.database = database;
    }

    /** Creates the partitions for these rows. */
    void createFor(Collection<HistoryRow> rows) {
        rows.stream()
                .map(historyRow -> dayOf(historyRow.view().createdAt()))
                .distinct()
                .forEach(this::create);
    }

    /** Creates the partitions for the next days, so that writes at midnight do not wait for one. */
    void createAhead(Instant now) {
        for (int day = 0; day <= DAYS_AHEAD; day++) {
            create(dayOf(now).plusDays(day));
        }
    }

    /** Clears the cache of partitions, because another process may have dropped one. */
    void clearCache() {
        created.clear();
    }

    private void create(LocalDate day) {
        if (created.contains(day)) {
            return;
        }
        database.sql("create table if not exists " + nameOf(day)
                        + " partition of history_transaction for values from ('" + firstIdOf(day) + "') to ('"
                        + firstIdOf(day.plusDays(1)) + "')")
                .update();
        created.add(day);
    }

    /**
     * Drops the partitions whose transactions all ended before the given time. Deletes individual rows if a partition
     * has later ones, or if whole days are too coarse for the retention period.
     */
    void purge(Instant endedBefore, boolean byDays) {
        for (LocalDate day : existing()) {
            boolean expired = !startOf(day.plusDays(1)).isAfter(endedBefore);
            if (expired && !hasRowsSince(day, endedBefore)) {
                database.sql("drop table if exists " + nameOf(day)).update();
                created.remove(day);
            } else if (expired || (!byDays && startOf(day).isBefore(endedBefore))) {
                delete(day, endedBefore);
            }
        }
    }

    private List<LocalDate> existing() {
        return database
                .sql("select relid::text from pg_partition_tree('history_transaction') where isleaf")
                .query(String.class)
                .list()
                .stream()
                .filter(name -> name.matches(PREFIX + "\\d{8}"))
                .map(name -> LocalDate.parse(name.substring(PREFIX.length()), SUFFIX_FORMAT))
                .toList();
    }

    private boolean hasRowsSince(LocalDate day, Instant instant) {
        return database.sql("select exists (select from " + nameOf(day) + " where ended_at >= :moment)")
                .param("moment", instant.atOffset(ZoneOffset.UTC))
                .query(Boolean.class)
                .single();
    }

    private void delete(LocalDate day, Instant endedBefore) {
        int deleted;
        do {
            deleted = database.sql("delete from " + nameOf(day) + " where ctid = any(array(select ctid from "
                            + nameOf(day) + " where ended_at < :moment limit " + DELETE_BATCH_SIZE + "))")
                    .param("moment", endedBefore.atOffset(ZoneOffset.UTC))
                    .update();
        } while (deleted == DELETE_BATCH_SIZE);
    }

    private static String nameOf(LocalDate day) {
        return PREFIX + SUFFIX_FORMAT.format(day);
    }

    private static LocalDate dayOf(Instant instant) {
        return LocalDate.ofInstant(instant, ZoneOffset.UTC);
    }

    private static Instant startOf(LocalDate day) {
        return day.atStartOfDay(ZoneOffset.UTC).toInstant();
    }

    private static String firstIdOf(LocalDate day) {
        return firstIdAt(startOf(day)).value();
    }

    /** Returns the smallest transaction id with the given timestamp. */
    static TransactionId firstIdAt(Instant instant) {
        return TransactionId.of(instant.toEpochMilli(), new byte[TransactionId.RANDOM_BYTES]);
    }

    /** Whether the retention period is long enough to purge by whole days. */
    static boolean canPurgeByDay(Duration retention) {
        return retention.compareTo(Duration.ofDays(1)) >= 0;
    }
}
