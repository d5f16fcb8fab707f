package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Selects the {@link Dialect} of a connection. Each instance has its own dialects, and so their caches. Thread-safe. */
public final class Dialects {

    private final List<Dialect> all = ServiceLoader.load(Dialect.class, Dialect.class.getClassLoader()).stream()
            .map(ServiceLoader.Provider::get)
            .toList();

    /**
     * Returns the dialect without querying the server. An unsupported product gets the first one, so that work outside
     * global transactions goes on; the startup check rejects it, and so does the first query of a branch.
     */
    public Dialect of(Connection connection) throws SQLException {
        for (Dialect dialect : all) {
            if (dialect.isDriverOf(connection)) {
                return dialect;
            }
        }
        return ofProduct(connection).orElse(all.get(0));
    }

    /** Returns the dialect of the product that the connection reports; empty if that is unsupported. */
    public Optional<Dialect> ofProduct(Connection connection) throws SQLException {
        DatabaseMetaData metaData = connection.getMetaData();
        return forProduct(metaData == null ? null : metaData.getDatabaseProductName());
    }

    /**
     * Returns the connection's database and role, by one query per physical connection and none per branch.
     * {@link ConnectionMetadata#standby} may be out of date.
     *
     * @throws SQLException if the server does not respond or is not a supported product
     */
    public ConnectionMetadata metadata(Connection connection) throws SQLException {
        return of(connection).metadata(connection, false);
    }

    /** Returns the dialect of the product that {@link DatabaseMetaData} names so. */
    public Optional<Dialect> forProduct(@Nullable String product) {
        return all.stream()
                .filter(dialect -> product != null && dialect.isProduct(product))
                .findFirst();
    }

    String products() {
        return all.stream().map(Dialect::products).collect(Collectors.joining(", "));
    }
}
