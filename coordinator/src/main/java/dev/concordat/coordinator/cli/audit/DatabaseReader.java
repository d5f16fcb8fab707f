package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.judgement.DatabaseReading;
import dev.concordat.coordinator.cli.audit.judgement.PreparedBranch;
import dev.concordat.coordinator.cli.audit.judgement.ServerReading;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Secrets;
import dev.concordat.protocol.TransactionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one database, each time over a new read-only connection. Prepared transactions are read before the fence, so
 * that a branch that commits in between appears in both and not in neither. Connecting is limited to 10 s, a statement
 * to 30 s, and the data by {@link ReadBounds}. Thread-safe.
 */
final class DatabaseReader {

    private final String name;
    private final DatabaseUrl url;
    private final ReadBounds bounds;
    private final FenceReader fence;
    private final OutboxReader outbox;
    private final @Nullable String user;
    private final Secrets secrets;

    DatabaseReader(
            String name, DatabaseUrl url, String cluster, @Nullable String user, Secrets secrets, ReadBounds bounds) {
        this.name = name;
        this.url = url;
        this.bounds = bounds;
        this.fence = new FenceReader(name, url, cluster, bounds);
        this.outbox = new OutboxReader(name, url, cluster, bounds);
        this.user = user;
        this.secrets = secrets;
    }

    /** Reads the prepared transactions, and the fence rows of the given recent period. */
    DatabaseReading recent(Duration since) {
        return read(connection -> fence.recent(connection, since));
    }

    /** Reads the prepared transactions, and the fence rows of these transactions regardless of age. */
    DatabaseReading of(Collection<TransactionId> transactions) {
        return read(connection -> fence.of(connection, transactions));
    }

    /** The fence query of one pass. */
    private interface FenceQuery {
        FenceReader.Rows read(Connection connection) throws SQLException;
    }

    private DatabaseReading read(FenceQuery query) {
        ProductReader product = url.product();
        try (Connection connection = product.connect(url, user, secrets)) {
            connection.setReadOnly(true);
            // A single snapshot would predate the list of prepared transactions, and hide the commits made since.
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            product.limitStatements(connection);
            if (product.isStandby(connection)) {
                throw new ClientFailure(
                        "The database " + url.shown() + " is a standby, which does not list prepared transactions",
                        "Give the URL of its primary");
            }
            ProductReader.Prepared listed = product.prepared(connection, name, bounds.prepared());
            List<PreparedBranch> prepared = new ArrayList<>(listed.branches());
            DatabaseReading.TableAccess tccTable = product.access(connection, "concordat_tcc");
            boolean tccCutShort = tccTable == DatabaseReading.TableAccess.READ
                    && new TccReader(name, url, bounds).read(connection, prepared);
            DatabaseReading.TableAccess outboxTable = product.access(connection, "concordat_outbox");
            boolean outboxCutShort =
                    outboxTable == DatabaseReading.TableAccess.READ && outbox.read(connection, prepared);
            ServerReading server = product.server(connection);
            boolean hasFence = product.hasFence(connection);
            FenceReader.Rows rows = hasFence ? query.read(connection) : FenceReader.Rows.NONE;
            return new DatabaseReading(
                    name,
                    server,
                    prepared,
                    listed.unreadable(),
                    hasFence,
                    rows.rows(),
                    rows.foreign(),
                    hasFence ? fence.oldestRow(connection) : null,
                    hasFence ? fence.participants(connection) : Collections.emptySortedSet(),
                    rows.cutShort(),
                    listed.cutShort() || tccCutShort || outboxCutShort,
                    tccTable,
                    outboxTable);
        } catch (SQLException e) {
            throw DatabaseFailure.of(url, e);
        }
    }
}
