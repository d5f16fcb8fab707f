package dev.concordat.participant.internal.jdbc.pool;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.AgroalPoolInterceptor;
import io.agroal.api.configuration.AgroalConnectionFactoryConfiguration;
import io.agroal.api.configuration.AgroalConnectionPoolConfiguration;
import io.agroal.pool.ConnectionFactory;
import java.security.Principal;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import javax.sql.XADataSource;

/** Adapts Agroal. Its connection factory queries the security providers for each connection. */
record AgroalPool(AgroalDataSource pool, AgroalConnectionPoolConfiguration settings) implements ApplicationPool {

    /** Returns empty for a pool of XA connections. */
    static Optional<ApplicationPool> of(DataSource dataSource) {
        AgroalDataSource pool = (AgroalDataSource) dataSource;
        AgroalPool adapter = new AgroalPool(pool, pool.getConfiguration().connectionPoolConfiguration());
        Class<?> provider = adapter.settings.connectionFactoryConfiguration().connectionProviderClass();
        return provider != null && XADataSource.class.isAssignableFrom(provider)
                ? Optional.empty()
                : Optional.of(adapter);
    }

    @Override
    public Login login() {
        AgroalConnectionFactoryConfiguration factory = settings.connectionFactoryConfiguration();
        Principal principal = factory.principal();
        return new Login(
                        principal == null ? null : principal.getName(),
                        () -> new ConnectionFactory(factory).createConnection().getConnection())
                .then(connection -> interceptors().forEach(interceptor -> {
                    interceptor.onConnectionCreate(connection);
                    interceptor.onConnectionAcquire(connection);
                }));
    }

    private List<AgroalPoolInterceptor> interceptors() {
        try {
            return pool.getPoolInterceptors();
        } catch (NullPointerException noneWereSet) {
            return List.of();
        }
    }

    @Override
    public int size() {
        return settings.maxSize();
    }

    @Override
    public boolean isClosed() {
        return false;
    }
}
