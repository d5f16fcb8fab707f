package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import java.util.List;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcOperations;

/** Finds the fence table once, by the search path of phase two's connections. Thread-safe. */
final class FenceLocation implements Supplier<FenceTable> {

    private static final String SCHEMA = "select n.nspname from pg_catalog.pg_class c"
            + " join pg_catalog.pg_namespace n on n.oid = c.relnamespace"
            + " where c.oid = pg_catalog.to_regclass('" + FenceTable.NAME + "')";

    private final JdbcOperations jdbc;
    private final CachedLookup<FenceTable> cache = new CachedLookup<>(this::find);

    /** Thrown if no schema on the search path has the table. */
    static final class NotFoundException extends IllegalStateException {

        private static final long serialVersionUID = 1L;

        private NotFoundException() {
            super("On the search path of the role that finishes branches, " + PostgresRefusals.NO_FENCE);
        }
    }

    /** The connections of {@code phaseTwo} must never be bound to a branch. */
    FenceLocation(DataSource phaseTwo) {
        this.jdbc = IndependentJdbc.of(phaseTwo);
    }

    /**
     * Returns the table, qualified by its schema.
     *
     * @throws NotFoundException if the table does not exist
     */
    @Override
    public FenceTable get() {
        return cache.get();
    }

    private FenceTable find() {
        List<String> schemas = jdbc.query(SCHEMA, (row, number) -> row.getString(1));
        if (schemas.isEmpty()) {
            throw new NotFoundException();
        }
        return inSchema(schemas.get(0));
    }

    static FenceTable inSchema(String schema) {
        return new FenceTable(PrepareRole.quoted(schema) + "." + FenceTable.NAME);
    }
}
