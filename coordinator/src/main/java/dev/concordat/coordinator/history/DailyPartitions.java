package dev.concordat.coordinator.history;

import dev.concordat.protocol.TransactionId;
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

    /** Returns the days that have a partition, oldest first. */
    List<LocalDate> existing() {
        return database
                .sql("select relid::text from pg_partition_tree('history_transaction') where isleaf")
                .query(String.class)
                .list()
                .stream()
                .filter(name -> name.matches(PREFIX + "\\d{8}"))
                .map(name -> LocalDate.parse(name.substring(PREFIX.length()), SUFFIX_FORMAT))
                .sorted()
                .toList();
    }

    /**
     * Drops the day's partition if all its transactions ended before the given time.
     *
     * @return whether the partition is gone
     */
    boolean dropIfEndedBefore(LocalDate day, Instant instant) {
        // With complete summaries, the checks read the BRIN index instead of the partition.
        database.sql("""
                select brin_summarize_new_values(indexrelid) from pg_index
                join pg_class on pg_class.oid = indexrelid join pg_am on pg_am.oid = relam
                where indrelid = :name::regclass and amname = 'brin'
                """).param("name", nameOf(day)).query().listOfRows();
        String hasLaterRows = "exists (select from " + nameOf(day) + " where ended_at >= '" + instant + "')";
        if (database.sql("select " + hasLaterRows).query(Boolean.class).single()) {
            return false;
        }
        // The second check is under a lock, because the writer may have added a saga of that day since the first.
        database.sql("""
                do $$ begin
                    lock table %1$s in share mode;
                    if not %2$s then drop table %1$s; end if;
                end $$
                """.formatted(nameOf(day), hasLaterRows)).update();
        created.remove(day);
        return !existing().contains(day);
    }

    /** Returns the SQL condition for the rows of one partition. */
    static String conditionFor(LocalDate day) {
        return "id >= '" + firstIdOf(day) + "' and id < '" + firstIdOf(day.plusDays(1)) + "'";
    }

    static String nameOf(LocalDate day) {
        return PREFIX + SUFFIX_FORMAT.format(day);
    }

    private static LocalDate dayOf(Instant instant) {
        return LocalDate.ofInstant(instant, ZoneOffset.UTC);
    }

    static Instant startOf(LocalDate day) {
        return day.atStartOfDay(ZoneOffset.UTC).toInstant();
    }

    private static String firstIdOf(LocalDate day) {
        return firstIdAt(startOf(day)).value();
    }

    /** Returns the smallest transaction id with the given timestamp. */
    static TransactionId firstIdAt(Instant instant) {
        return TransactionId.of(instant.toEpochMilli(), new byte[TransactionId.RANDOM_BYTES]);
    }
}
