package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.internal.jdbc.table.FeatureTables;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ExemptWrites;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.jdbc.CannotGetJdbcConnectionException;

/** Finds or creates the table of TCC records. */
public final class TccSchema {

    private static final String TABLE = "concordat_tcc";

    private final Gid.Owner owner;

    /** Whether the starter may create tables. */
    private final boolean mayCreate;

    /** Creates the fence table early, for a try that runs while the application starts. */
    private final Runnable ensureFence;

    public TccSchema(Gid.Owner owner, boolean mayCreate, Runnable ensureFence) {
        this.owner = owner;
        this.mayCreate = mayCreate;
        this.ensureFence = ensureFence;
    }

    /**
     * Returns the store in the DataSource's database; empty for a product that has none, such as the embedded database of a test.
     *
     * @throws InvalidSettingException if a table is missing and cannot be created
     * @throws org.springframework.dao.DataAccessException if the database is unreachable
     */
    Optional<TccStore> open(DataSource dataSource) {
        try (BranchScope.Binding exemption = ExemptWrites.begin();
                Connection connection = BorrowedConnection.autoCommitting(dataSource)) {
            Dialect dialect = new Dialects().ofProduct(connection).orElse(null);
            if (dialect == null) {
                return Optional.empty();
            }
            FeatureTables tables = new FeatureTables(connection, dialect.tables());
            String table = tables.require("tcc", "@TccBranch methods", mayCreate);
            return Optional.of(dialect.tcc(dataSource, owner, table, fence(tables)));
        } catch (SQLException e) {
            throw new CannotGetJdbcConnectionException("Could not look up the table " + TABLE, e);
        }
    }

    /** Opens the store only if its table exists, for a database that no TCC method uses. */
    Optional<TccStore> openIfPresent(DataSource dataSource) {
        try {
            return new TccSchema(owner, false, ensureFence).open(dataSource);
        } catch (InvalidSettingException missing) {
            return Optional.empty();
        }
    }

    private String fence(FeatureTables tables) throws SQLException {
        if (tables.find(FenceTable.NAME).isEmpty()) {
            ensureFence.run();
        }
        return tables.find(FenceTable.NAME)
                .orElseThrow(() -> new SQLException("The table " + FenceTable.NAME + " does not exist yet"));
    }
}
