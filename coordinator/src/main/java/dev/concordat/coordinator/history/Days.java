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
final class Days {

    private static final String PREFIX = "history_transaction_";
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("yyyyMMdd", Locale.ROOT);
    private static final int AHEAD = 2;
    private static final int DELETED_AT_ONCE = 5_000;

    private final JdbcClient database;
    private final Set<LocalDate> known = new HashSet<>();

    Days(JdbcClient database) {
        this.database = database;
    }

    /** Creates the partitions for these rows. */
    void makeFor(Collection<Row> rows) {
        rows.stream().map(row -> dayOf(row.view().createdAt())).distinct().forEach(this::make);
    }

    /** Creates the partitions for the next days, so that writes at midnight do not wait for one. */
    void makeAhead(Instant now) {
        for (int day = 0; day <= AHEAD; day++) {
            make(dayOf(now).plusDays(day));
        }
    }

    /** Clears the cache of partitions, because another process may have dropped one. */
    void forget() {
        known.clear();
    }

    private void make(LocalDate day) {
        if (known.contains(day)) {
            return;
        }
        database.sql("create table if not exists " + nameOf(day)
                        + " partition of history_transaction for values from ('" + firstOf(day) + "') to ('"
                        + firstOf(day.plusDays(1)) + "')")
                .update();
        known.add(day);
    }

    /**
     * Drops the partitions whose transactions all ended before the given time. Deletes individual rows if a partition
     * has later ones, or if whole days are too coarse for the retention period.
     */
    void purge(Instant endedBefore, boolean byDays) {
        for (LocalDate day : existing()) {
            boolean isOver = !startOf(day.plusDays(1)).isAfter(endedBefore);
            if (isOver && !holdsAnythingSince(day, endedBefore)) {
                database.sql("drop table if exists " + nameOf(day)).update();
                known.remove(day);
            } else if (isOver || (!byDays && startOf(day).isBefore(endedBefore))) {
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
                .map(name -> LocalDate.parse(name.substring(PREFIX.length()), NAME))
                .toList();
    }

    private boolean holdsAnythingSince(LocalDate day, Instant moment) {
        return database.sql("select exists (select from " + nameOf(day) + " where ended_at >= :moment)")
                .param("moment", moment.atOffset(ZoneOffset.UTC))
                .query(Boolean.class)
                .single();
    }

    private void delete(LocalDate day, Instant endedBefore) {
        int deleted;
        do {
            deleted = database.sql("delete from " + nameOf(day) + " where ctid = any(array(select ctid from "
                            + nameOf(day) + " where ended_at < :moment limit " + DELETED_AT_ONCE + "))")
                    .param("moment", endedBefore.atOffset(ZoneOffset.UTC))
                    .update();
        } while (deleted == DELETED_AT_ONCE);
    }

    private static String nameOf(LocalDate day) {
        return PREFIX + NAME.format(day);
    }

    private static LocalDate dayOf(Instant moment) {
        return LocalDate.ofInstant(moment, ZoneOffset.UTC);
    }

    private static Instant startOf(LocalDate day) {
        return day.atStartOfDay(ZoneOffset.UTC).toInstant();
    }

    private static String firstOf(LocalDate day) {
        return firstAt(startOf(day)).value();
    }

    /** Returns the smallest transaction id with the given timestamp. */
    static TransactionId firstAt(Instant moment) {
        return TransactionId.of(moment.toEpochMilli(), new byte[TransactionId.RANDOM_BYTES]);
    }

    /** Whether the retention period is long enough to purge by whole days. */
    static boolean areShortAgainst(Duration keep) {
        return keep.compareTo(Duration.ofDays(1)) >= 0;
    }
}
