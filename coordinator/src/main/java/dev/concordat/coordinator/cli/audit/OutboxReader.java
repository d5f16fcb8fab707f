package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.BranchName;
import dev.concordat.coordinator.cli.audit.rules.PreparedBranch;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the branches that hold messages in one database's outbox. Finished ones have a fence row like any other branch.
 *
 * @param cluster the audited cluster, which is assumed for the stored rows that name none
 */
record OutboxReader(String database, DatabaseUrl url, String cluster, ReadLimits limits) {

    private static final Pattern KEY = Pattern.compile("([^/]+)/([^@]+)(?:@(.+))?");

    private String query() {
        return """
            select held_by, participant, count(*) as messages, max(held_millis) as timeout_ms, max(%s) as age
            from concordat_outbox where held_by is not null group by held_by, participant order by age desc limit ?
            """.formatted(url.product().ageMillis());
    }

    /** Adds the branches up to the limit, and returns whether there are more. */
    boolean read(Connection connection, List<PreparedBranch> found) throws SQLException {
        Queries.RowMapper<PreparedBranch> mapper = Queries.validating("concordat_outbox", url.redacted(), this::branch);
        List<PreparedBranch> held = Queries.list(connection, query(), mapper, limits.prepared() + 1);
        held.stream().limit(limits.prepared()).forEach(found::add);
        return held.size() > limits.prepared();
    }

    private PreparedBranch branch(ResultSet row) throws SQLException {
        String heldBy = row.getString("held_by");
        Matcher key = KEY.matcher(heldBy);
        if (!key.matches()) {
            throw new IllegalArgumentException("held_by is not transaction/branch@cluster");
        }
        BranchName name = BranchName.of(key.group(1), key.group(2), row.getString("participant"));
        String owner = Objects.requireNonNullElse(key.group(3), cluster);
        return new PreparedBranch(
                database,
                owner,
                name,
                Duration.ofMillis(row.getLong("timeout_ms")),
                Duration.ofMillis(row.getLong("age")),
                List.of(),
                null,
                null,
                new PreparedBranch.Messages(
                        row.getLong("messages"), sql(name, owner, heldBy, true), sql(name, owner, heldBy, false)));
    }

    /** The fence row comes first, so that no message leaves without evidence. All values are validated and need no escaping. */
    private String sql(BranchName name, String owner, String heldBy, boolean commit) {
        String fenceRow =
                "concordat_fence (transaction_id, branch, participant, kind, coordinator) VALUES ('%s', '%s', '%s', '%s', '%s')"
                        .formatted(
                                name.transaction(),
                                name.branch(),
                                name.participant(),
                                commit ? "work" : "tombstone",
                                owner);
        return url.product().insertIfAbsent(fenceRow) + ";\n" + url.product().finishHeld(commit) + " WHERE held_by = '"
                + heldBy + "' AND participant = '" + name.participant() + "';";
    }
}
