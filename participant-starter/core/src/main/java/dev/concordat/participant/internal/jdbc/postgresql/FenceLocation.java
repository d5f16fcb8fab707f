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

    /** The connections of {@code phaseTwo} must never be bound to a branch. */
    FenceLocation(DataSource phaseTwo) {
        this.jdbc = IndependentJdbc.of(phaseTwo);
    }

    /**
     * Returns the table, qualified by its schema.
     *
     * @throws IllegalStateException if the table does not exist
     */
    @Override
    public FenceTable get() {
        return cache.get();
    }

    private FenceTable find() {
        List<String> schemas = jdbc.query(SCHEMA, (row, number) -> row.getString(1));
        if (schemas.isEmpty()) {
            throw new IllegalStateException("The table " + FenceTable.NAME
                    + " does not exist, or is not on the search path of the role that"
                    + " finishes branches. Run the script in db/participant of the starter's"
                    + " jar, or set concordat.participant.initialize-schema=always");
        }
        return inSchema(schemas.get(0));
    }

    static FenceTable inSchema(String schema) {
        return new FenceTable(PrepareRole.quoted(schema) + "." + FenceTable.NAME);
    }
}
