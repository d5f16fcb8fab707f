package dev.concordat.participant.internal.jdbc.fence;

import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.DialectPart;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore;
import dev.concordat.participant.internal.jdbc.dialect.MissingFenceException;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the fence table if it is missing, and leaves an existing one unchanged, however it was created. Thread-safe. */
public final class FenceSchema {

    private static final Logger LOG = LoggerFactory.getLogger(FenceSchema.class);

    private final DialectPart<FenceStore> store;

    /** The connections must use the role that will write the rows, and may be in auto-commit mode. */
    public FenceSchema(DataSource dataSource) {
        this.store = new DialectPart<>(dataSource, Dialect::fence);
    }

    /**
     * Creates the table. Several instances may do so concurrently.
     *
     * @return whether it was missing
     * @throws MissingFenceException if this role cannot create it; the exception has the SQL to run instead
     * @throws SQLException if the database cannot be queried
     */
    public boolean ensure() throws SQLException {
        return store.getOrCreate().create();
    }

    /** Logs a warning if replication would fail at the first fence row. Does nothing if the database is unreachable. */
    public void warnOfPublications() {
        try {
            store.getOrCreate().warnOfPublications();
        } catch (SQLException e) {
            LOG.warn("Could not check whether a publication includes the fence table, problem={}", e.toString());
        }
    }
}
