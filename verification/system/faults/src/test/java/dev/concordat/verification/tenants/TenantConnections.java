package dev.concordat.verification.tenants;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.hibernate.engine.jdbc.connections.spi.AbstractDataSourceBasedMultiTenantConnectionProviderImpl;

/** Hibernate's provider, which runs one statement on borrowing and one on release. */
class TenantConnections extends AbstractDataSourceBasedMultiTenantConnectionProviderImpl<String> {

    private final DataSource dataSource;
    private final String chooseSql;
    private final String resetSql;

    TenantConnections(DataSource dataSource, String chooseSql, String resetSql) {
        this.dataSource = dataSource;
        this.chooseSql = chooseSql;
        this.resetSql = resetSql;
    }

    @Override
    public Connection getConnection(String tenant) throws SQLException {
        Connection connection = dataSource.getConnection();
        try (Statement statement = connection.createStatement()) {
            statement.execute(chooseSql.formatted(tenant));
            return connection;
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public void releaseConnection(String tenant, Connection connection) throws SQLException {
        try (connection;
                Statement statement = connection.createStatement()) {
            statement.execute(resetSql);
        }
    }

    @Override
    protected DataSource selectAnyDataSource() {
        return dataSource;
    }

    @Override
    protected DataSource selectDataSource(String tenant) {
        return dataSource;
    }
}
