package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.connection.ConnectionSupplier;
import dev.concordat.participant.internal.jdbc.connection.DataSourceDecorator;
import dev.concordat.participant.internal.jdbc.connection.EnlistingConnection;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.util.function.SingletonSupplier;

/** Wraps every connection, because a consistent read may use one that was borrowed before it began. Thread-safe. */
public final class SnapshotDecorator implements DataSourceDecorator {

    private final Supplier<SnapshotLookup> lookup;
    private final IndependentPackages independentPackages;

    /** The supplier is called only in a read, because DataSources are created before all other beans. */
    public SnapshotDecorator(Supplier<SnapshotLookup> lookup, IndependentPackages independentPackages) {
        this.lookup = SingletonSupplier.of(lookup);
        this.independentPackages = independentPackages;
    }

    @Override
    public Connection borrow(ConnectionSupplier source) throws SQLException {
        try {
            Connection connection = source.get();
            return connection instanceof EnlistingConnection enlisting
                    ? new SnapshotConnection(enlisting, lookup, independentPackages)
                    : connection;
        } catch (SQLException e) {
            Optional<BranchScope> read = SnapshotGuard.currentRead();
            if (read.isPresent()) {
                throw lookup.get().lost(read.get(), e);
            }
            throw e;
        }
    }

    @Override
    public DataSource wrapExcluded(String description, DataSource excluded) {
        return new OutsideSnapshotGuard(description, independentPackages).wrap(excluded);
    }
}
