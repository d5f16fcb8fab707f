package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.BranchName;
import dev.concordat.coordinator.cli.audit.rules.PreparedBranch;
import dev.concordat.protocol.TransactionId;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** Reads the open TCC branches of one database. Closed ones have a fence row like any other branch. */
record TccReader(String database, DatabaseUrl url, ReadLimits limits) {

    private String query(String rest) {
        return """
            select transaction_id, branch, participant, coordinator, name, timeout_ms, failures, last_error, state,
                   %s as age, %s as created
            from concordat_tcc where state in ('trying', 'tried') %s
            """.formatted(url.product().ageMillis(), url.product().epochMillis("created_at"), rest);
    }

    /**
     * Adds the oldest open branches up to the limit, and returns whether there are more.
     *
     * @param transactions their branches are added beyond the limit, because a saga's newest step must be cancelled first
     */
    boolean read(Connection connection, Collection<TransactionId> transactions, List<PreparedBranch> found)
            throws SQLException {
        List<PreparedBranch> oldest = select(connection, "order by created_at limit " + (limits.prepared() + 1));
        boolean truncated = oldest.size() > limits.prepared();
        Set<TransactionId> readById = truncated ? Set.copyOf(transactions) : Set.of();
        oldest.stream()
                .limit(limits.prepared())
                .filter(branch -> !readById.contains(branch.name().transaction()))
                .forEach(found::add);
        for (String ids : FenceReader.idLists(readById)) {
            found.addAll(select(connection, "and transaction_id in (" + ids + ")"));
        }
        return truncated;
    }

    private List<PreparedBranch> select(Connection connection, String rest) throws SQLException {
        return Queries.list(connection, query(rest), Queries.validating("concordat_tcc", url.redacted(), this::branch));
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
                        row.getString("state").equals("tried"),
                        Instant.ofEpochMilli(row.getLong("created"))),
                null,
                null);
    }
}
