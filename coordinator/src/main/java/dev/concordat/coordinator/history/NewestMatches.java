package dev.concordat.coordinator.history;

import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import org.springframework.jdbc.core.RowMapper;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Finds the newest rows that match a search. A GIN index has no order, so PostgreSQL would walk the primary key instead and filter
 * it. That is fast for a frequent value, but reads the whole table for a rare one. Here, that walk ends after the newest rows, and
 * the index then serves one day at a time.
 */
record NewestMatches<T>(JdbcClient database, WhereClause where, RowMapper<T> mapper) {

    private static final int MAX_WALKED = 10_000;
    private static final String TABLE = "history_transaction";

    List<T> find(int limit) {
        if (!where.usesGinIndex()) {
            return query(TABLE, "true", "id", limit);
        }
        String newest = "(select * from %1$s where %2$s order by id desc limit %3$s) as %1$s"
                .formatted(TABLE, where.range(), MAX_WALKED);
        List<T> walked = query(newest, "true", "id", limit);
        return walked.size() == limit ? walked : findByDay(limit);
    }

    private List<T> findByDay(int limit) {
        List<T> found = new ArrayList<>();
        for (LocalDate day : new DailyPartitions(database).existing().reversed()) {
            // No index has the order of this expression.
            found.addAll(query(TABLE, DailyPartitions.conditionFor(day), "id || ''", limit - found.size()));
            if (found.size() == limit) {
                break;
            }
        }
        return found;
    }

    private List<T> query(String source, String condition, String order, int limit) {
        return database.sql("select view, recorded_at from %s where %s and %s order by %s desc limit %s"
                        .formatted(source, where.conditions(), condition, order, limit))
                .params(where.parameters())
                .query(mapper)
                .list();
    }
}
