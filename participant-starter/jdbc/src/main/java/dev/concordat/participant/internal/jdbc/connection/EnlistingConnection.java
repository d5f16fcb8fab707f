package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.connection.TargetConnection.Replacements;
import dev.concordat.participant.internal.jdbc.conversation.HeldAdmission.Place;
import dev.concordat.participant.internal.jdbc.conversation.HeldWork;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.Sql;
import dev.concordat.participant.internal.jdbc.lostupdate.ConnectionGuard;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.Blob;
import java.sql.CallableStatement;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionProxy;

/**
 * The JDBC connection that the application sees. {@link StatementRouter} sets it up for each operation,
 * {@link StatementInterceptor} follows the executions, and {@link ConnectionTransaction} ends its local transactions.
 */
public final class EnlistingConnection extends InterceptingConnection implements ConnectionProxy {

    private final SessionGuard guard;
    private final TargetConnection target;
    private final IndependentTransactionDetector detector;
    private final ConnectionTransaction transaction;
    private final StatementRouter router;
    private final StatementInterceptor interceptor;
    private final LimitedBorrow limitedBorrow;
    private final ConnectionAccess access;
    private volatile Place reserved = Place.NONE;
    private Consumer<Map<String, String>> laterConnections = values -> {};

    /**
     * {@code replacements} is used after the connection has been transferred to a held transaction. It supplies a lazy
     * connection with the same DataSource and login.
     */
    public EnlistingConnection(Connection delegate, BranchEnlistment enlistment, ConnectionSupplier replacements) {
        this(delegate, enlistment, (locks, setUp) -> replacements.get());
    }

    EnlistingConnection(Connection delegate, BranchEnlistment enlistment, Replacements replacements) {
        this.guard = new SessionGuard(FilterBypass.wrap(delegate), enlistment.dialects(), this::isEnlisted);
        this.target = new TargetConnection(
                guard,
                enlistment,
                (locks, setUp) -> FilterBypass.wrap(
                        replacements.get(locks, fetched -> setUp.applyTo(FilterBypass.wrap(fetched)))));
        UnenlistedWork unenlisted = new UnenlistedWork(guard, enlistment, target.closer()::expectRejection);
        this.limitedBorrow = new LimitedBorrow(target);
        this.detector = new IndependentTransactionDetector(enlistment);
        this.transaction = new ConnectionTransaction(enlistment, guard, target, unenlisted);
        this.router = new StatementRouter(enlistment, transaction, guard, target, unenlisted, detector);
        this.interceptor = new StatementInterceptor(transaction, guard, unenlisted, router, target);
        this.access = new ConnectionAccess(target, enlistment.dialects(), detector, router);
    }

    private boolean isEnlisted() {
        return transaction.branch() != null;
    }

    @Override
    protected Connection delegate() {
        return target.current();
    }

    public ConnectionAccess access() {
        return access;
    }

    StatementInterceptor interceptor() {
        return interceptor;
    }

    /** Code of the independent packages took this connection from the DataSource itself, and manages its transactions. */
    void markAcquiredByIndependentCode() {
        detector.markAcquiredByIndependentCode();
    }

    void markAllocatingIds() {
        detector.markAllocatingIds();
    }

    /** See {@link LimitedBorrow#lift}. */
    public static void liftLimit(Connection connection) throws SQLException {
        if (connection.isWrapperFor(EnlistingConnection.class)) {
            connection.unwrap(EnlistingConnection.class).limitedBorrow.lift();
        }
    }

    /** See {@link LimitedBorrow#extend}. */
    public static void extendLimit(Connection connection, Duration timeout) throws SQLException {
        connection.unwrap(EnlistingConnection.class).limitedBorrow.extend(timeout);
    }

    /** See {@link ConnectionGuard#onCacheHit}. */
    public void onCacheHit() throws SQLException {
        if (transaction.branch() instanceof HeldWork work) {
            work.runExclusively(() -> transaction.lostUpdates().onCacheHit(delegate()));
        } else {
            target.<Boolean, SQLException>inspect(current -> {
                transaction.lostUpdates().onCacheHit(current);
                return true;
            });
        }
    }

    /** Keeps the place until the local transaction ends. A held transaction that begins meanwhile has its own use of it. */
    void keepUntilTransactionEnds(Place place) {
        reserved = place;
    }

    /** {@code profiles} and {@code pool} are null unless the connection comes from such a pool, with the pool's login. */
    void onBorrow(BooleanSupplier returnsToPool, @Nullable PoolProfiles profiles, @Nullable DirectPool pool) {
        target.route().setPool(profiles, pool);
        target.closer().setReturnsToPool(returnsToPool);
        target.closer().onUse();
        limitedBorrow.onBorrow();
    }

    /** Takes over the variables that earlier connections of the call have left, and leaves its own to {@code later}. */
    void shareVariables(Map<String, String> earlier, Consumer<Map<String, String>> later) throws SQLException {
        laterConnections = later;
        if (!earlier.isEmpty()) {
            target.variables().inherit(earlier);
            transaction.lostUpdates().onSettingChanged(earlier);
        }
    }

    /** See {@link TargetConnection#defer}. */
    void defer(DirectPool.Join join) {
        target.defer(join);
    }

    @Override
    public void setAutoCommit(boolean enabled) throws SQLException {
        try {
            transaction.setAutoCommit(enabled);
        } catch (SQLException e) {
            // Only a failed begin loses work.
            throw enabled ? e : JdbcCalls.recordIfDisconnected(e);
        }
    }

    @Override
    public void commit() throws SQLException {
        try (Place place = reserved) {
            target.variables().markUsed();
            router.beforeCommit();
            transaction.commit();
        }
    }

    @Override
    public void rollback() throws SQLException {
        try (Place place = reserved) {
            target.variables().markUsed();
            transaction.rollback();
        }
    }

    @Override
    public void close() throws SQLException {
        try (Place place = reserved) {
            try {
                leaveVariables();
            } finally {
                limitedBorrow.endLimit();
                transaction.close();
            }
        }
    }

    private void leaveVariables() throws SQLException {
        Map<String, String> left = target.variables().close();
        if (!left.isEmpty()) {
            target.closer().restoreOnClose();
            laterConnections.accept(left);
        }
    }

    @Override
    public void abort(Executor executor) throws SQLException {
        try (Place place = reserved) {
            transaction.abort(executor);
        }
    }

    @Override
    public boolean isReadOnly() throws SQLException {
        return target.modes().isReadOnly();
    }

    @Override
    public void setReadOnly(boolean enabled) throws SQLException {
        target.modes().setReadOnly(enabled, target.use().isUnwrapped());
    }

    @Override
    public void setTransactionIsolation(int level) throws SQLException {
        target.modes().setTransactionIsolation(level);
    }

    @Override
    public int getTransactionIsolation() throws SQLException {
        return target.borrowed().getTransactionIsolation();
    }

    @Override
    public void setNetworkTimeout(Executor executor, int milliseconds) throws SQLException {
        target.borrowed().setNetworkTimeout(executor, milliseconds);
    }

    @Override
    public void setSchema(String schema) throws SQLException {
        if (transaction.branch() instanceof HeldWork work) {
            if (!Objects.equals(schema, target.session().schema())) {
                throw Refusals.schemaChangeInConversation(work.key().transaction());
            }
            return;
        }
        target.beforeSchemaChange();
        super.setSchema(schema);
        transaction.lostUpdates().onSettingChanged("schema " + schema);
        target.route().recordSchema(schema);
        target.variables().onSchemaSetter();
    }

    @Override
    public void setCatalog(String catalog) throws SQLException {
        if (transaction.branch() instanceof HeldWork work) {
            work.changeSchema(() -> super.setCatalog(catalog));
        } else {
            target.beforeSchemaChange();
            super.setCatalog(catalog);
        }
        transaction.lostUpdates().onSettingChanged("catalog " + catalog);
        target.route().recordCatalog(catalog);
        target.variables().onSchemaSetter();
    }

    @Override
    public Savepoint setSavepoint() throws SQLException {
        router.beforeSavepoint();
        Savepoint[] created = new Savepoint[1];
        runSavepointOperation(() -> created[0] = super.setSavepoint());
        return created[0];
    }

    @Override
    public Savepoint setSavepoint(String name) throws SQLException {
        router.beforeSavepoint();
        Savepoint[] created = new Savepoint[1];
        runSavepointOperation(() -> created[0] = super.setSavepoint(name));
        return created[0];
    }

    @Override
    public void rollback(Savepoint savepoint) throws SQLException {
        runSavepointOperation(() -> {
            if (transaction.branch() instanceof HeldWork work) {
                work.onRollback();
            }
            transaction.lostUpdates().onRollbackToSavepoint();
            super.rollback(savepoint);
        });
    }

    @Override
    public void releaseSavepoint(Savepoint savepoint) throws SQLException {
        runSavepointOperation(() -> super.releaseSavepoint(savepoint));
    }

    private void runSavepointOperation(Sql.Action sqlAction) throws SQLException {
        if (transaction.branch() instanceof HeldWork work) {
            work.runSavepointOperation(sqlAction);
        } else {
            sqlAction.run();
        }
    }

    @Override
    public Connection getTargetConnection() {
        try {
            router.beforeUnwrap();
        } catch (SQLException e) {
            throw new IllegalStateException("Could not set up the connection for direct use of the driver", e);
        }
        return delegate();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (!type.isInstance(this)) {
            router.beforeUnwrap();
        }
        return super.unwrap(type);
    }

    @Override
    public @Nullable String getCatalog() throws SQLException {
        return target.inspect(Connection::getCatalog);
    }

    @Override
    public @Nullable String getSchema() throws SQLException {
        return target.inspect(Connection::getSchema);
    }

    @Override
    public Blob createBlob() throws SQLException {
        return target.inspect(Connection::createBlob);
    }

    @Override
    public Clob createClob() throws SQLException {
        return target.inspect(Connection::createClob);
    }

    @Override
    public Array createArrayOf(String typeName, Object[] elements) throws SQLException {
        return target.inspect(on -> on.createArrayOf(typeName, elements));
    }

    @Override
    public DatabaseMetaData getMetaData() throws SQLException {
        DatabaseMetaData metadata = target.isLazy() ? null : super.getMetaData();
        return (DatabaseMetaData) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DatabaseMetaData.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getConnection")) {
                        return this;
                    }
                    if (method.getReturnType() != ResultSet.class) {
                        return target.<@Nullable Object, Throwable>inspect(on ->
                                JdbcCalls.call(metadata == null ? on.getMetaData() : metadata, method, arguments));
                    }
                    router.beforeImplicitBegin();
                    return JdbcCalls.call(metadata == null ? super.getMetaData() : metadata, method, arguments);
                });
    }

    @Override
    protected <S extends Statement> S create(Class<S> type, @Nullable String sql, StatementFactory<S> factory)
            throws SQLException {
        target.closer().onUse();
        try (StatementRouter.Access creation = router.beginCreation(sql)) {
            if (type == CallableStatement.class) {
                // A driver may query the catalog for the parameters of a procedure.
                router.beforeImplicitBegin();
            }
            S statement = factory.create(delegate());
            if (transaction.branch() instanceof HeldWork work && !work.isSingleStatement()) {
                work.trackStatement(statement);
                return InterceptingStatement.wrap(type, this, interceptor, statement, sql, null);
            }
            return InterceptingStatement.wrap(type, this, interceptor, statement, sql, recipeOf(statement, factory));
        } catch (SQLException e) {
            if (transaction.branch() instanceof HeldWork work) {
                work.explainIfEnded(e);
            }
            throw JdbcCalls.recordIfDisconnected(e);
        }
    }

    /** Returns the recipe of a new statement that may have to move to another connection, and otherwise null. */
    private @Nullable StatementRecipe recipeOf(Statement statement, StatementFactory<?> factory) throws SQLException {
        if (BranchScope.current()
                .filter(scope -> scope.rules().joinsEveryStatement())
                .isEmpty()) {
            return null;
        }
        target.use().onOpen(statement);
        return new StatementRecipe(
                guard.driver().bindsStatementsToDatabase() ? DatabaseBoundFactory.of(factory, target) : factory);
    }
}
