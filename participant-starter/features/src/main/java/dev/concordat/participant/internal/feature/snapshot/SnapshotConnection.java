package dev.concordat.participant.internal.feature.snapshot;

import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.connection.ConnectionAccess.Bypass;
import dev.concordat.participant.internal.jdbc.connection.EnlistingConnection;
import dev.concordat.participant.internal.jdbc.connection.InterceptingConnection;
import dev.concordat.participant.internal.jdbc.connection.JdbcCalls;
import dev.concordat.participant.internal.jdbc.conversation.Inspection;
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
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionProxy;

/** A connection that reads the snapshot while its thread is in a consistent read, and otherwise only forwards. */
final class SnapshotConnection extends InterceptingConnection implements ConnectionProxy {

    private final EnlistingConnection enlisting;
    private final SnapshotTransaction transaction;

    SnapshotConnection(
            EnlistingConnection enlisting, Supplier<SnapshotLookup> lookup, IndependentPackages independentPackages) {
        this.enlisting = enlisting;
        this.transaction = new SnapshotTransaction(enlisting.access(), lookup, independentPackages);
    }

    @Override
    protected Connection delegate() {
        return enlisting;
    }

    @Override
    protected <S extends Statement> S create(Class<S> type, @Nullable String sql, StatementFactory<S> factory)
            throws SQLException {
        SnapshotStatements shared = transaction.sessionStatements();
        if (shared != null) {
            return shared.wrap(type, this, factory.create(shared.session().connection()), sql);
        }
        transaction.leaveEarlierRead();
        transaction.beforeStatementCreation();
        // A driver may query the catalog for the parameters of a procedure.
        try (Bypass bypass = type == CallableStatement.class ? transaction.beginCatalogQuery() : Bypass.NONE) {
            return ImportingStatement.wrap(type, this, transaction, factory.create(enlisting));
        }
    }

    @Override
    public void setAutoCommit(boolean enabled) throws SQLException {
        transaction.beforeSetAutoCommit(enabled);
        enlisting.setAutoCommit(enabled);
    }

    @Override
    public void commit() throws SQLException {
        try (Bypass bypass = transaction.beginCommit()) {
            transaction.beforeTransactionEnd(true);
            enlisting.commit();
        }
    }

    @Override
    public void rollback() throws SQLException {
        transaction.beforeTransactionEnd(false);
        enlisting.rollback();
    }

    @Override
    public void close() throws SQLException {
        try (enlisting) {
            transaction.beforeTransactionEnd(false);
        }
    }

    @Override
    public void abort(Executor executor) throws SQLException {
        enlisting.abort(executor);
    }

    @Override
    public void setReadOnly(boolean enabled) throws SQLException {
        transaction.endImplicit();
        enlisting.setReadOnly(enabled);
    }

    @Override
    public void setTransactionIsolation(int level) throws SQLException {
        transaction.endImplicit();
        enlisting.setTransactionIsolation(level);
    }

    @Override
    public void setSchema(String schema) throws SQLException {
        transaction.beforeSchemaChange();
        enlisting.setSchema(schema);
    }

    @Override
    public Savepoint setSavepoint() throws SQLException {
        try (Bypass bypass = transaction.beginSavepoint()) {
            return enlisting.setSavepoint();
        }
    }

    @Override
    public Savepoint setSavepoint(String name) throws SQLException {
        try (Bypass bypass = transaction.beginSavepoint()) {
            return enlisting.setSavepoint(name);
        }
    }

    @Override
    public void rollback(Savepoint savepoint) throws SQLException {
        transaction.markLocksReleased();
        enlisting.rollback(savepoint);
    }

    @Override
    public Connection getTargetConnection() {
        try (Bypass bypass = transaction.beginUnwrap()) {
            return enlisting.getTargetConnection();
        } catch (SQLException e) {
            throw new IllegalStateException("Could not set up the connection for direct use of the driver", e);
        }
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        try (Bypass bypass =
                type.isInstance(this) || type.isInstance(enlisting) ? Bypass.NONE : transaction.beginUnwrap()) {
            return super.unwrap(type);
        }
    }

    @Override
    public @Nullable String getCatalog() throws SQLException {
        return inspect(Connection::getCatalog);
    }

    @Override
    public @Nullable String getSchema() throws SQLException {
        return inspect(Connection::getSchema);
    }

    @Override
    public Blob createBlob() throws SQLException {
        return inspect(Connection::createBlob);
    }

    @Override
    public Clob createClob() throws SQLException {
        return inspect(Connection::createClob);
    }

    @Override
    public Array createArrayOf(String typeName, Object[] elements) throws SQLException {
        return inspect(on -> on.createArrayOf(typeName, elements));
    }

    @Override
    public DatabaseMetaData getMetaData() throws SQLException {
        DatabaseMetaData metadata = enlisting.getMetaData();
        return (DatabaseMetaData) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DatabaseMetaData.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getConnection")) {
                        return this;
                    }
                    if (method.getReturnType() != ResultSet.class) {
                        return this.<@Nullable Object, Throwable>inspect(
                                unused -> JdbcCalls.call(metadata, method, arguments));
                    }
                    try (Bypass bypass = transaction.beginCatalogQuery()) {
                        return JdbcCalls.call(metadata, method, arguments);
                    }
                });
    }

    private <T extends @Nullable Object, E extends Throwable> T inspect(Inspection<T, E> inspection)
            throws E, SQLException {
        return transaction.<T, E>inspect(enlisting, inspection);
    }
}
