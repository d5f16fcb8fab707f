package dev.concordat.participant.internal.jdbc.connection;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.incrementer.MySQLMaxValueIncrementer;

/**
 * Lets {@link MySQLMaxValueIncrementer} beans commit independently of the global transaction. Each reserves a block of numbers
 * on a connection of its own and serves them from memory, so an abort of the reservation would make it repeat them. Spring's
 * other incrementers use sequences or auto-increment columns, which no rollback resets.
 */
public final class IncrementerPostProcessor implements BeanPostProcessor {

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        // A transaction-aware proxy returns the connection of the application's own transaction.
        if (bean instanceof MySQLMaxValueIncrementer incrementer
                && incrementer.getDataSource() != null
                && !(incrementer.getDataSource() instanceof TransactionAwareDataSourceProxy)) {
            incrementer.setDataSource(new IdAllocations(incrementer.getDataSource()));
        }
        return bean;
    }

    private static final class IdAllocations extends DelegatingDataSource {

        IdAllocations(DataSource target) {
            super(target);
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection connection = super.getConnection();
            if (EnlistingDataSource.enlists(connection)) {
                connection.unwrap(EnlistingConnection.class).markAllocatingIds();
            }
            return connection;
        }
    }
}
