package dev.concordat.participant.internal.jdbc;

import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.NClob;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.SQLXML;
import java.sql.Savepoint;
import java.sql.ShardingKey;
import java.sql.Struct;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A connection that forwards every call to a delegate. The methods are written out because a dynamic proxy would add
 * overhead to each call and obscure stack traces.
 */
abstract class DelegatingConnection implements Connection {

    /** Returns the connection that currently receives the calls. */
    abstract Connection delegate();

    @Override
    public String nativeSQL(String first) throws SQLException {
        return delegate().nativeSQL(first);
    }

    @Override
    public boolean getAutoCommit() throws SQLException {
        return delegate().getAutoCommit();
    }

    @Override
    public boolean isClosed() throws SQLException {
        return delegate().isClosed();
    }

    @Override
    public DatabaseMetaData getMetaData() throws SQLException {
        return delegate().getMetaData();
    }

    @Override
    public void setReadOnly(boolean first) throws SQLException {
        delegate().setReadOnly(first);
    }

    @Override
    public boolean isReadOnly() throws SQLException {
        return delegate().isReadOnly();
    }

    @Override
    public void setCatalog(String first) throws SQLException {
        delegate().setCatalog(first);
    }

    @Override
    public @Nullable String getCatalog() throws SQLException {
        return delegate().getCatalog();
    }

    @Override
    public void setTransactionIsolation(int first) throws SQLException {
        delegate().setTransactionIsolation(first);
    }

    @Override
    public int getTransactionIsolation() throws SQLException {
        return delegate().getTransactionIsolation();
    }

    @Override
    public @Nullable SQLWarning getWarnings() throws SQLException {
        return delegate().getWarnings();
    }

    @Override
    public void clearWarnings() throws SQLException {
        delegate().clearWarnings();
    }

    @Override
    public Map<String, Class<?>> getTypeMap() throws SQLException {
        return delegate().getTypeMap();
    }

    @Override
    public void setTypeMap(Map<String, Class<?>> first) throws SQLException {
        delegate().setTypeMap(first);
    }

    @Override
    public void setHoldability(int first) throws SQLException {
        delegate().setHoldability(first);
    }

    @Override
    public int getHoldability() throws SQLException {
        return delegate().getHoldability();
    }

    @Override
    public Savepoint setSavepoint() throws SQLException {
        return delegate().setSavepoint();
    }

    @Override
    public Savepoint setSavepoint(String first) throws SQLException {
        return delegate().setSavepoint(first);
    }

    @Override
    public void rollback(Savepoint first) throws SQLException {
        delegate().rollback(first);
    }

    @Override
    public void releaseSavepoint(Savepoint first) throws SQLException {
        delegate().releaseSavepoint(first);
    }

    @Override
    public Clob createClob() throws SQLException {
        return delegate().createClob();
    }

    @Override
    public Blob createBlob() throws SQLException {
        return delegate().createBlob();
    }

    @Override
    public NClob createNClob() throws SQLException {
        return delegate().createNClob();
    }

    @Override
    public SQLXML createSQLXML() throws SQLException {
        return delegate().createSQLXML();
    }

    @Override
    public boolean isValid(int first) throws SQLException {
        return delegate().isValid(first);
    }

    @Override
    public void setClientInfo(String first, String second) throws SQLClientInfoException {
        delegate().setClientInfo(first, second);
    }

    @Override
    public void setClientInfo(Properties first) throws SQLClientInfoException {
        delegate().setClientInfo(first);
    }

    @Override
    public @Nullable String getClientInfo(String first) throws SQLException {
        return delegate().getClientInfo(first);
    }

    @Override
    public Properties getClientInfo() throws SQLException {
        return delegate().getClientInfo();
    }

    @Override
    public Array createArrayOf(String first, Object[] second) throws SQLException {
        return delegate().createArrayOf(first, second);
    }

    @Override
    public Struct createStruct(String first, Object[] second) throws SQLException {
        return delegate().createStruct(first, second);
    }

    @Override
    public void setSchema(String first) throws SQLException {
        delegate().setSchema(first);
    }

    @Override
    public @Nullable String getSchema() throws SQLException {
        return delegate().getSchema();
    }

    @Override
    public void setNetworkTimeout(Executor first, int second) throws SQLException {
        delegate().setNetworkTimeout(first, second);
    }

    @Override
    public int getNetworkTimeout() throws SQLException {
        return delegate().getNetworkTimeout();
    }

    @Override
    public void beginRequest() throws SQLException {
        delegate().beginRequest();
    }

    @Override
    public void endRequest() throws SQLException {
        delegate().endRequest();
    }

    @Override
    public boolean setShardingKeyIfValid(ShardingKey first, ShardingKey second, int third) throws SQLException {
        return delegate().setShardingKeyIfValid(first, second, third);
    }

    @Override
    public boolean setShardingKeyIfValid(ShardingKey first, int second) throws SQLException {
        return delegate().setShardingKeyIfValid(first, second);
    }

    @Override
    public void setShardingKey(ShardingKey first, ShardingKey second) throws SQLException {
        delegate().setShardingKey(first, second);
    }

    @Override
    public void setShardingKey(ShardingKey first) throws SQLException {
        delegate().setShardingKey(first);
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return type.isInstance(this) ? type.cast(this) : delegate().unwrap(type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
        return type.isInstance(this) || delegate().isWrapperFor(type);
    }
}
