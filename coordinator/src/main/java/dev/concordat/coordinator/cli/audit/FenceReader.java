package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.BranchName;
import dev.concordat.coordinator.cli.audit.rules.FenceRow;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.OnePhase;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the audited cluster's rows from one database's fence table, over connections that the caller supplies.
 * Thread-safe.
 */
final class FenceReader {

    private static final int FETCH_SIZE = 5_000;
    private static final int BATCH_SIZE = 1_000;

    private static final String COLUMNS = "select transaction_id, branch, participant, kind = 'work' as work";
    private static final String RECENT = " from concordat_fence where created_at >= %s";

    /** A one-phase commit has no decision to compare its row with. */
    private static final String SELECT_RECENT = COLUMNS + RECENT + " and branch <> '" + OnePhase.FENCE_BRANCH
            + "' and coordinator = ? order by created_at desc limit ?";

    private static final String COUNT_FOREIGN = "select count(*)" + RECENT + " and coordinator <> ?";
    private static final String SELECT_BY_IDS =
            COLUMNS + " from concordat_fence where transaction_id in (%s) and coordinator = ? limit ?";
    private static final String PARTICIPANTS =
            "select distinct participant from concordat_fence where coordinator = ? limit ?";

    private final String database;
    private final DatabaseUrl url;
    private final String cluster;
    private final ReadLimits limits;

    FenceReader(String database, DatabaseUrl url, String cluster, ReadLimits limits) {
        this.database = database;
        this.url = url;
        this.cluster = cluster;
        this.limits = limits;
    }

    /**
     * The fence rows of one pass.
     *
     * @param foreign the number of rows that belong to other clusters
     * @param truncated whether there are more rows than were read
     */
    record Rows(List<FenceRow> rows, long foreign, boolean truncated) {

        static final Rows NONE = new Rows(List.of(), 0, false);
    }

    /** Reads the rows of the given recent period, or the newest of them if there are too many. */
    Rows readRecent(Connection connection, Duration since) throws SQLException {
        List<FenceRow> found = new ArrayList<>();
        boolean truncated =
                read(connection, found, SELECT_RECENT.formatted(url.product().secondsAgo()), statement -> {
                    statement.setLong(1, since.toSeconds());
                    statement.setString(2, cluster);
                    statement.setInt(3, limits.rows() + 1);
                });
        return new Rows(found, foreign(connection, since), truncated);
    }

    /** Reads the rows of these transactions regardless of age, with {@value #BATCH_SIZE} transactions per query. */
    Rows readByIds(Connection connection, Collection<TransactionId> transactions) throws SQLException {
        List<FenceRow> found = new ArrayList<>();
        boolean truncated = false;
        for (String batch : idLists(transactions)) {
            truncated |= read(connection, found, SELECT_BY_IDS.formatted(batch), statement -> {
                statement.setString(1, cluster);
                statement.setInt(2, limits.rows() + 1);
            });
        }
        return new Rows(found, 0, truncated);
    }

    /** Returns SQL lists of the ids, which are validated and need no escaping. Literals have the column's type, so its index is used. */
    static List<String> idLists(Collection<TransactionId> transactions) {
        List<String> ids = transactions.stream().map(TransactionId::value).toList();
        List<String> lists = new ArrayList<>();
        for (int from = 0; from < ids.size(); from += BATCH_SIZE) {
            lists.add(ids.subList(from, Math.min(from + BATCH_SIZE, ids.size())).stream()
                    .collect(Collectors.joining("','", "'", "'")));
        }
        return lists;
    }

    /** Binds a statement's parameters. */
    private interface ParameterBinder {
        void set(PreparedStatement statement) throws SQLException;
    }

    /**
     * Adds the rows of one query, which requests one row more than the limit, and returns whether that extra row
     * exists.
     */
    private boolean read(Connection connection, List<FenceRow> found, String sql, ParameterBinder parameterBinder)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setFetchSize(FETCH_SIZE);
            parameterBinder.set(statement);
            try (ResultSet row = statement.executeQuery()) {
                for (int read = 0; row.next(); read++) {
                    if (read == limits.rows()) {
                        return true;
                    }
                    found.add(new FenceRow(
                            database,
                            BranchName.of(row.getString(1), row.getString(2), row.getString(3)),
                            row.getBoolean(4)));
                }
                return false;
            }
        } catch (IllegalArgumentException malformed) {
            throw new ClientFailure(
                    "concordat_fence of " + url.redacted() + " holds a row that no participant writes: "
                            + malformed.getMessage(),
                    "Find out who wrote it");
        }
    }

    private long foreign(Connection connection, Duration since) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(
                COUNT_FOREIGN.formatted(url.product().secondsAgo()))) {
            statement.setLong(1, since.toSeconds());
            statement.setString(2, cluster);
            try (ResultSet row = statement.executeQuery()) {
                row.next();
                return row.getLong(1);
            }
        }
    }

    /**
     * Returns the participants with rows of any age, because a database restored to an earlier time has no recent rows.
     */
    SortedSet<String> participants(Connection connection) throws SQLException {
        SortedSet<String> found = new TreeSet<>();
        try (PreparedStatement statement = connection.prepareStatement(PARTICIPANTS)) {
            statement.setString(1, cluster);
            statement.setInt(2, limits.participants());
            try (ResultSet row = statement.executeQuery()) {
                while (row.next()) {
                    found.add(row.getString(1));
                }
            }
        }
        return found;
    }

    /** Returns when the oldest row of any cluster was written; null if there is none. */
    @Nullable
    Instant oldestRow(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        "select " + url.product().epochMillis("min(created_at)") + " from concordat_fence")) {
            row.next();
            return row.getObject(1) == null ? null : Instant.ofEpochMilli(row.getLong(1));
        }
    }
}
