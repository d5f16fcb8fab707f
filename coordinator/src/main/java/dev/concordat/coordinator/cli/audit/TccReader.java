package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.judgement.BranchName;
import dev.concordat.coordinator.cli.audit.judgement.DatabaseReading.TccTable;
import dev.concordat.coordinator.cli.audit.judgement.PreparedBranch;
import dev.concordat.coordinator.cli.client.ClientFailure;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/** Reads the open TCC branches of one database. Closed ones have a fence row like any other branch. */
record TccReader(String database, DatabaseUrl url, ReadBounds bounds) {

    private static final String OPEN = """
            select transaction_id, branch, participant, coordinator, name, timeout_ms, failures, last_error,
                   greatest(0, extract(epoch from clock_timestamp() - created_at) * 1000)::bigint as age
            from concordat_tcc where state in ('trying', 'tried') order by created_at limit ?
            """;

    static TccTable table(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        "select has_table_privilege(to_regclass('concordat_tcc')::oid, 'select')")) {
            row.next();
            if (row.getObject(1) == null) {
                return TccTable.ABSENT;
            }
            return row.getBoolean(1) ? TccTable.READ : TccTable.UNREADABLE;
        }
    }

    /** Adds the open branches up to the limit, and returns whether there are more. */
    boolean read(Connection connection, List<PreparedBranch> found) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(OPEN)) {
            statement.setInt(1, bounds.prepared() + 1);
            try (ResultSet row = statement.executeQuery()) {
                for (int read = 0; row.next(); read++) {
                    if (read == bounds.prepared()) {
                        return true;
                    }
                    found.add(branch(row));
                }
                return false;
            }
        } catch (IllegalArgumentException malformed) {
            throw new ClientFailure(
                    "concordat_tcc of " + url.shown() + " holds a row that no participant writes: "
                            + malformed.getMessage(),
                    "Find out who wrote it");
        }
    }

    private PreparedBranch branch(ResultSet row) throws SQLException {
        return new PreparedBranch(
                database,
                row.getString("coordinator"),
                BranchName.of(row.getString("transaction_id"), row.getString("branch"), row.getString("participant")),
                Duration.ofMillis(row.getLong("timeout_ms")),
                Duration.ofMillis(row.getLong("age")),
                List.of(),
                new PreparedBranch.Tcc(row.getString("name"), row.getInt("failures"), row.getString("last_error")));
    }
}
