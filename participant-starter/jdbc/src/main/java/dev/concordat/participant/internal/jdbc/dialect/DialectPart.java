package dev.concordat.participant.internal.jdbc.dialect;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.CannotGetJdbcConnectionException;

/**
 * A part of a database's dialect, created on first use: the product is unknown until the database has been reached,
 * which may be long after the start. Thread-safe.
 */
public final class DialectPart<T> implements Supplier<T> {

    private final DataSource dataSource;
    private final BiFunction<Dialect, DataSource, T> factory;
    private final AtomicReference<@Nullable T> created = new AtomicReference<>();

    public DialectPart(DataSource dataSource, BiFunction<Dialect, DataSource, T> factory) {
        this.dataSource = dataSource;
        this.factory = factory;
    }

    /**
     * Returns the part.
     *
     * @throws DataAccessException if the database has never been reached and is unreachable
     */
    @Override
    public T get() {
        try {
            return getOrCreate();
        } catch (SQLException e) {
            throw new CannotGetJdbcConnectionException("Failed to obtain JDBC Connection", e);
        }
    }

    /** As {@link #get}, with the driver's exception. */
    public T getOrCreate() throws SQLException {
        if (created.get() == null) {
            try (Connection connection = dataSource.getConnection()) {
                created.compareAndSet(null, factory.apply(new Dialects().of(connection), dataSource));
            }
        }
        return Objects.requireNonNull(created.get());
    }

    /** Returns the part if it exists already. */
    public Optional<T> ifCreated() {
        return Optional.ofNullable(created.get());
    }
}
