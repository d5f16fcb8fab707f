package dev.concordat.participant.internal.jdbc.purge;

import dev.concordat.participant.internal.jdbc.purge.PurgedTable.Cursor;
import dev.concordat.participant.internal.jdbc.purge.PurgedTable.Row;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Reads and deletes the rows of a table whose primary key is transaction, branch and participant. Transaction ids begin
 * with their time, so that key serves as the index of a purge. It runs in the current local transaction. Thread-safe.
 */
public final class BranchRows {

    private final JdbcTemplate jdbc;
    private final PurgeSql sql;
    private final String table;
    private final String participant;

    /**
     * A row of the participant.
     *
     * @param detail the value of the expression that was passed to {@link #read}
     * @param invalid whether its id is malformed or lies in the future
     */
    public record Branch(String transaction, String branch, String detail, Duration age, boolean invalid) {}

    public BranchRows(
            DataSource dataSource, PurgeSql sql, String table, ParticipantName participant, int timeoutSeconds) {
        this.jdbc = new JdbcTemplate(dataSource);
        this.sql = sql;
        this.table = table;
        this.participant = participant.value();
        jdbc.setQueryTimeout(timeoutSeconds);
    }

    /**
     * Returns the next rows of all participants. The expressions may refer to the table as {@code t}.
     *
     * @param ageMillis the expression for the age of the participant's rows
     * @param detail a further expression to evaluate for them; where it is null, the row counts as another participant's
     */
    public List<Row<Branch>> read(Cursor from, int limit, String ageMillis, String detail) {
        sql.forceIndexScans(jdbc);
        return jdbc.query(
                "select transaction_id, branch, case when participant = ? then " + detail
                        + " end as detail, case when participant = ? then " + ageMillis + " else "
                        + sql.ageMillis("created_at") + " end as age, " + sql.nowMillis() + " as now_millis from "
                        + table + " t where transaction_id" + from.operator() + sql.idParameter()
                        + " order by transaction_id limit " + limit,
                (row, number) -> map(row),
                participant,
                participant,
                from.value());
    }

    private static Row<Branch> map(ResultSet row) throws SQLException {
        String id = row.getString("transaction_id");
        String detail = row.getString("detail");
        Duration age = Duration.ofMillis(row.getLong("age"));
        long now = row.getLong("now_millis");
        TransactionId parsed = parse(id);
        Duration idAge;
        if (parsed == null) {
            String newest =
                    TransactionId.of(now, new byte[TransactionId.RANDOM_BYTES]).value();
            idAge = id.compareTo(newest) > 0 ? Duration.ofMillis(-1) : age;
        } else {
            idAge = Duration.ofMillis(now - parsed.createdAtMillis());
        }
        boolean invalid = parsed == null || idAge.isNegative();
        return new Row<>(
                id, idAge, age, detail == null ? null : new Branch(id, row.getString("branch"), detail, age, invalid));
    }

    private static @Nullable TransactionId parse(String id) {
        try {
            return TransactionId.parse(id);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /** Deletes those of the rows that meet a condition, in one statement. The keys must be in the order of {@link #read}. */
    public void delete(List<Branch> keys, String condition) {
        if (keys.isEmpty()) {
            return;
        }
        List<Object> values = new ArrayList<>();
        String match = sql.matchBranches(keys, participant, values);
        sql.forceIndexScans(jdbc);
        jdbc.update(sql.deleteByKey(table) + " where (" + match + ") and " + condition, values.toArray());
    }
}
