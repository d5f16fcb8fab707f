package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.conversation.HeldAdmission.Place;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.jdbc.dialect.PoolInternals;
import dev.concordat.participant.internal.support.Closing;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.ConnectionFailures;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import java.io.Closeable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcUtils;

/** A DataSource whose connections enlist their local transactions as branches. Everything else is delegated. */
public final class EnlistingDataSource extends DelegatingDataSource implements Closeable {

    private final BranchEnlistment enlistment;
    private final @Nullable String name;
    private final boolean plainPool;
    private final PoolProfiles profiles = new PoolProfiles();
    private final LazyConnectionDataSourceProxy lazyDataSource = new LazyConnectionDataSourceProxy();

    /** Wraps a DataSource that is not a bean. */
    public EnlistingDataSource(DataSource target, BranchEnlistment enlistment) {
        this(target, enlistment, null);
    }

    /** Wraps the application's DataSource bean of that name. */
    public EnlistingDataSource(DataSource target, BranchEnlistment enlistment, @Nullable String name) {
        super(target);
        this.name = name;
        this.enlistment = enlistment;
        PoolInternals.requireSupportedVersions();
        this.plainPool = PoolInternals.isPlainPool(target);
        // The application resets a replacement to the defaults below, which need not be those of the pool.
        lazyDataSource.setTargetDataSource(new DelegatingDataSource(target) {
            @Override
            public Connection getConnection() throws SQLException {
                return BorrowedConnection.restoring(super.getConnection());
            }

            @Override
            public Connection getConnection(String username, String password) throws SQLException {
                return BorrowedConnection.restoring(super.getConnection(username, password));
            }
        });
        // Otherwise the proxy would fetch a connection to detect these defaults, and none may be available then.
        lazyDataSource.setDefaultAutoCommit(true);
        lazyDataSource.setDefaultTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
    }

    @Override
    public Connection getConnection() throws SQLException {
        return borrow(super::getConnection, lazyDataSource::getConnection, plainPool ? profiles : null);
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        return borrow(
                () -> super.getConnection(username, password),
                () -> lazyDataSource.getConnection(username, password),
                null);
    }

    private Connection borrow(
            ConnectionSupplier pool, ConnectionSupplier replacements, @Nullable PoolProfiles poolProfiles)
            throws SQLException {
        // First, because the pool may be exhausted or a write refused: work that fails this way is missing from the
        // global transaction.
        CapturedContext.markCurrentTaskParticipating();
        Place place = name == null ? Place.NONE : PlaceWaits.beforeBorrowing(enlistment, name);
        boolean kept = false;
        try {
            Connection borrowed = acquire(pool);
            Connection connection = wrap(borrowed, replacements, poolProfiles);
            if (!(borrowed instanceof EnlistingConnection) && connection instanceof EnlistingConnection enlisting) {
                enlisting.keepUntilTransactionEnds(place);
                kept = true;
            }
            return connection;
        } finally {
            if (!kept) {
                place.close();
            }
        }
    }

    /** Wraps another pool of the same database. Its local transactions join a held transaction, but never begin one. */
    public DataSource withReservePool(DataSource pool) {
        return new EnlistingDataSource(pool, enlistment.joiningOnly());
    }

    /** Returns whether the connection comes from a DataSource that participates. */
    public static boolean enlists(Connection connection) throws SQLException {
        return connection.isWrapperFor(EnlistingConnection.class);
    }

    /** Wraps the connection unless it already enlists. A lazy connection is not fetched for this check. */
    private Connection wrap(Connection connection, ConnectionSupplier replacements, @Nullable PoolProfiles poolProfiles)
            throws SQLException {
        boolean alreadyWrapped = !(getTargetDataSource() instanceof LazyConnectionDataSourceProxy)
                && connection.isWrapperFor(EnlistingConnection.class);
        if (alreadyWrapped) {
            return connection;
        }
        // The commit of a connection that is acquired during a flush would be mistaken for the method's own.
        BranchScope.current()
                .filter(scope -> OnePhaseCommit.of(scope)
                        .filter(OnePhaseCommit::isCompletingLastTransaction)
                        .isPresent())
                .ifPresent(scope -> scope.branches().requireTwoPhaseCommit());
        EnlistingConnection enlisting = new EnlistingConnection(connection, enlistment, replacements);
        enlisting.onBorrow(() -> plainPool || PoolInternals.closesPooledConnection(connection), poolProfiles);
        if (BranchScope.current().isPresent()
                && enlistment.independentPackages().acquiresConnectionFrom(DataSource.class)) {
            enlisting.markAcquiredByIndependentCode();
        }
        return enlisting;
    }

    /**
     * Ends a transaction that the pool's test query or an earlier borrower has left open, because a branch, a snapshot or
     * work that may not write must begin its own.
     * A commit keeps the effect of initialization SQL. Another DataSource may have opened one on purpose.
     */
    private Connection withoutOpenTransaction(Connection connection) throws SQLException {
        try {
            if (plainPool && !connection.getAutoCommit() && needsOwnTransaction()) {
                DriverView.State state = enlistment.driver(connection).state();
                if (state == DriverView.State.OPEN || state == DriverView.State.FAILED) {
                    BorrowedConnection.cleanUp(
                            connection, state == DriverView.State.OPEN ? connection::commit : connection::rollback);
                }
            }
            return connection;
        } catch (SQLException | RuntimeException e) {
            JdbcUtils.closeConnection(connection);
            throw e;
        }
    }

    private boolean needsOwnTransaction() {
        OutsideWrites outside = enlistment.outsideWrites();
        return BranchScope.current().isPresent()
                || outside.areRefused()
                || ThreadBinding.strayThreadOrigin().isPresent()
                || (outside.contextless().isStrict() && outside.contextless().isDetected());
    }

    private Connection acquire(ConnectionSupplier pool) throws SQLException {
        try {
            return withoutOpenTransaction(pool.get());
        } catch (SQLException e) {
            ConnectionFailures.record(e);
            Optional<BranchScope> read = SnapshotGuard.currentRead();
            if (read.isPresent()) {
                throw enlistment.snapshotLookup().lost(read.get(), e);
            }
            throw e;
        }
    }

    @Override
    public void close() {
        Closing.close(getTargetDataSource());
    }
}
