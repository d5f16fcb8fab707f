package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.connection.InterceptingConnection.StatementFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates a statement again on another connection, for a driver that binds each statement to the database of its creation. It
 * refuses if the application has chosen another database since, because the copy would run there.
 *
 * @param chosen supplies the database that the application has set last; null if it has set none
 */
record DatabaseBoundFactory<S extends Statement>(
        StatementFactory<S> factory, String database, Supplier<@Nullable String> chosen)
        implements StatementFactory<S> {

    /** Binds a factory to the current database, which the driver presents either as a catalog or as a schema. */
    static <S extends Statement> StatementFactory<S> of(StatementFactory<S> factory, TargetConnection target)
            throws SQLException {
        String schema = target.current().getSchema();
        Supplier<@Nullable String> chosen = schema == null
                ? () -> target.session().catalog()
                : () -> target.session().schema();
        String current = schema == null ? target.current().getCatalog() : schema;
        return new DatabaseBoundFactory<>(
                factory, Objects.requireNonNullElse(chosen.get(), Objects.requireNonNullElse(current, "")), chosen);
    }

    @Override
    public S create(Connection connection) throws SQLException {
        String current = chosen.get();
        if (current != null && !current.equals(database)) {
            throw new SQLException("This statement was created in the database " + database
                    + ", but in a global transaction it would now run in " + current
                    + ". Create the statement again after setCatalog or setSchema");
        }
        return factory.create(connection);
    }
}
