package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.BranchName;
import dev.concordat.coordinator.cli.audit.rules.PreparedBranch;
import dev.concordat.coordinator.cli.client.ClientFailure;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** Reads the open TCC branches of one database. Closed ones have a fence row like any other branch. */
record TccReader(String database, DatabaseUrl url, ReadLimits limits) {

    private String query() {
        return """
            select transaction_id, branch, participant, coordinator, name, timeout_ms, failures, last_error, state,
                   %s as age
            from concordat_tcc where state in ('trying', 'tried') order by created_at limit ?
            """.formatted(url.product().ageMillis());
    }

    /** Adds the open branches up to the limit, and returns whether there are more. */
    boolean read(Connection connection, List<PreparedBranch> found) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(query())) {
            statement.setInt(1, limits.prepared() + 1);
            try (ResultSet row = statement.executeQuery()) {
                for (int read = 0; row.next(); read++) {
                    if (read == limits.prepared()) {
                        return true;
                    }
                    found.add(branch(row));
                }
                return false;
            }
        } catch (IllegalArgumentException malformed) {
            throw new ClientFailure(
                    "concordat_tcc of " + url.redacted() + " holds a row that no participant writes: "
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
                new PreparedBranch.Tcc(
                        row.getString("name"),
                        row.getInt("failures"),
                        row.getString("last_error"),
                        row.getString("state").equals("tried")));
    }
}
