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
import java.io.Closeable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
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
    private final boolean advised;
    private final PoolProfiles profiles = new PoolProfiles();
    private final @Nullable DirectPool directPool;

    /** See {@link ConnectionVariables#close}. */
    private final Map<BranchScope, Map<String, String>> leftVariables =
            Collections.synchronizedMap(new WeakHashMap<>());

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
        this.advised = PoolInternals.isAdvised(target);
        this.directPool = PoolInternals.isDirectPool(target, enlistment.aspectsSetNothing()) ? new DirectPool() : null;
    }

    @Override
    public Connection getConnection() throws SQLException {
        // A declared setting may be set where the starter cannot see it, even in a pool's own hook.
        boolean profilesAreAlike =
                directPool != null && enlistment.declaredSettings().isEmpty();
        return borrow(super::getConnection, profilesAreAlike ? profiles : null, directPool);
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        return borrow(() -> super.getConnection(username, password), null, null);
    }

    /** Enlists a connection from another method of the target. */
    public Connection borrowFrom(ConnectionSupplier source) throws SQLException {
        return borrow(source, null, null);
    }

    private Connection borrow(ConnectionSupplier pool, @Nullable PoolProfiles poolProfiles, @Nullable DirectPool direct)
            throws SQLException {
        Optional<DataSourceDecorator> decorator = enlistment.decorator();
        return decorator.isPresent()
                ? decorator.get().borrow(() -> enlist(pool, poolProfiles, direct))
                : enlist(pool, poolProfiles, direct);
    }

    private Connection enlist(ConnectionSupplier pool, @Nullable PoolProfiles poolProfiles, @Nullable DirectPool direct)
            throws SQLException {
        // First, because the pool may be exhausted or a write refused: work that fails this way is missing from the
        // global transaction.
        CapturedContext.markCurrentTaskParticipating();
        Place place = name == null ? Place.NONE : PlaceWaits.beforeBorrowing(enlistment, name);
        boolean kept = false;
        try {
            Map<String, String> variables =
                    BranchScope.current().map(leftVariables::get).orElse(Map.of());
            DirectPool.Join join = direct == null || poolProfiles == null || !variables.isEmpty()
                    ? null
                    : BranchScope.current()
                            .flatMap(scope -> direct.findJoin(scope.transaction()))
                            .orElse(null);
            Connection borrowed = direct != null && join != null
                    ? lazy(() -> acquire(pool, direct), direct.isAutoCommit(), direct)
                    : acquire(pool, direct);
            if (join == null && isAlreadyWrapped(borrowed)) {
                return borrowed;
            }
            EnlistingConnection enlisting = wrap(borrowed, pool, poolProfiles, direct);
            if (join != null) {
                enlisting.defer(join);
            }
            setUp(borrowed, unused -> enlisting.shareVariables(variables, this::leaveVariables));
            enlisting.keepUntilTransactionEnds(place);
            kept = true;
            return enlisting;
        } finally {
            if (!kept) {
                place.close();
            }
        }
    }

    private void leaveVariables(Map<String, String> values) {
        BranchScope.current().ifPresent(scope -> leftVariables.put(scope, values));
    }

    /** Returns the connection, or discards it if the set-up fails. */
    private static Connection setUp(Connection connection, TargetConnection.SetUp setUp) throws SQLException {
        try {
            BorrowedConnection.cleanUp(connection, () -> setUp.applyTo(connection));
            return connection;
        } catch (SQLException | RuntimeException e) {
            JdbcUtils.closeConnection(connection);
            throw e;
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

    /** Returns a connection that reports these defaults until it is used, because none may be available before. */
    private Connection lazy(ConnectionSupplier source, boolean autoCommit, @Nullable DirectPool direct)
            throws SQLException {
        LazyConnectionDataSourceProxy proxy = new LazyConnectionDataSourceProxy();
        proxy.setTargetDataSource(new DelegatingDataSource(obtainTargetDataSource()) {
            @Override
            public Connection getConnection() throws SQLException {
                return source.get();
            }
        });
        proxy.setDefaultAutoCommit(autoCommit);
        proxy.setDefaultTransactionIsolation(
                direct == null ? Connection.TRANSACTION_READ_COMMITTED : direct.isolation());
        return proxy.getConnection();
    }

    /** A lazy connection is not fetched for this check. */
    private boolean isAlreadyWrapped(Connection connection) throws SQLException {
        return !(getTargetDataSource() instanceof LazyConnectionDataSourceProxy) && enlists(connection);
    }

    private EnlistingConnection wrap(
            Connection connection,
            ConnectionSupplier pool,
            @Nullable PoolProfiles poolProfiles,
            @Nullable DirectPool direct) {
        // The commit of a connection that is acquired during a flush would be mistaken for the method's own.
        BranchScope.current()
                .filter(scope -> OnePhaseCommit.of(scope)
                        .filter(OnePhaseCommit::isCompletingLastTransaction)
                        .isPresent())
                .ifPresent(scope -> scope.branches().requireTwoPhaseCommit());
        // The application resets a replacement to the defaults that it reports, which need not be those of the pool.
        EnlistingConnection enlisting = new EnlistingConnection(
                connection,
                enlistment,
                (locks, setUp) -> lazy(
                        () -> setUp(BorrowedConnection.restoring(orFromPool(locks.borrow(true), pool)), setUp),
                        true,
                        direct));
        enlisting.onBorrow(() -> plainPool || PoolInternals.closesPooledConnection(connection), poolProfiles, direct);
        if (BranchScope.current().isPresent()
                && enlistment.independentPackages().acquiresConnectionFrom(DataSource.class)) {
            enlisting.markAcquiredByIndependentCode();
        }
        return enlisting;
    }

    /**
     * Ends a transaction that the pool's test query or an earlier borrower has left open, because a branch or
     * work that may not write must begin its own.
     * A commit keeps the effect of initialization SQL. Another DataSource may have opened one on purpose.
     */
    private Connection withoutOpenTransaction(Connection connection, @Nullable DirectPool direct) throws SQLException {
        try {
            if (direct != null) {
                direct.onBorrow(connection, enlistment);
            }
            boolean mayHaveLocalTenant =
                    advised && !enlistment.declaredSettings().isEmpty();
            if (plainPool && !mayHaveLocalTenant && !connection.getAutoCommit() && needsOwnTransaction()) {
                DriverView driver = enlistment.driver(connection);
                DriverView.State state = driver.state();
                if (state == DriverView.State.OPEN || state == DriverView.State.FAILED) {
                    // Druid would skip the rollback, because it has seen no statement of this borrower.
                    BorrowedConnection.cleanUp(
                            connection, state == DriverView.State.OPEN ? connection::commit : driver::rollBack);
                }
            }
            return connection;
        } catch (SQLException | RuntimeException e) {
            JdbcUtils.closeConnection(connection);
            throw e;
        }
    }

    private static Connection orFromPool(@Nullable Connection kept, ConnectionSupplier pool) throws SQLException {
        return kept == null ? pool.get() : kept;
    }

    private boolean needsOwnTransaction() {
        OutsideWrites outside = enlistment.outsideWrites();
        return BranchScope.current().isPresent()
                || outside.areRefused()
                || ThreadBinding.strayThreadOrigin().isPresent()
                || (outside.contextless().rejects() && outside.contextless().isDetected());
    }

    private Connection acquire(ConnectionSupplier pool, @Nullable DirectPool direct) throws SQLException {
        try {
            return withoutOpenTransaction(orFromPool(SessionLocks.borrowFromScope(direct), pool), direct);
        } catch (SQLException e) {
            ConnectionFailures.record(e);
            throw e;
        }
    }

    @Override
    public void close() {
        Closing.close(getTargetDataSource());
    }
}
