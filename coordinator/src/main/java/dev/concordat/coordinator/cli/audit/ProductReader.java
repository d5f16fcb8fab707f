package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.audit.rules.DatabaseReading;
import dev.concordat.coordinator.cli.audit.rules.PreparedBranch;
import dev.concordat.coordinator.cli.audit.rules.ServerReading;
import dev.concordat.coordinator.cli.client.Secrets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The part of reading a database that depends on its product. Implementations are stateless. */
interface ProductReader {

    /**
     * The prepared transactions of one database.
     *
     * @param unreadable names that have Concordat's prefix but not its format
     * @param truncated whether there are more than were read
     */
    record PreparedList(List<PreparedBranch> branches, List<String> unreadable, boolean truncated) {}

    /** Opens a connection, with limits on the time to connect. */
    Connection connect(DatabaseUrl url, @Nullable String user, Secrets secrets) throws SQLException;

    /** Limits the time of the connection's statements to 30 s. */
    void setStatementTimeout(Connection connection) throws SQLException;

    /** Whether the server is a standby or replica, which does not list all prepared transactions. */
    boolean isStandby(Connection connection) throws SQLException;

    /** Reads the oldest prepared transactions, up to the limit. */
    PreparedList prepared(Connection connection, String database, int limit) throws SQLException;

    ServerReading server(Connection connection) throws SQLException;

    boolean hasFence(Connection connection) throws SQLException;

    DatabaseReading.TableAccess access(Connection connection, String table) throws SQLException;

    /** Returns an insert that ignores a duplicate key; {@code rest} follows {@code INSERT INTO}. */
    String insertIfAbsent(String rest);

    /** Returns a statement that releases or deletes held messages, up to its {@code WHERE}. */
    String finishHeld(boolean commit);

    /** Returns the SQL for the time that lies a number of seconds back, which is its one parameter. */
    String secondsAgo();

    /** Returns the SQL for the milliseconds since the column {@code created_at}. */
    String ageMillis();

    /** Returns the SQL for the epoch milliseconds of a timestamp expression. */
    String epochMillis(String timestamp);

    /** Returns the fix for an error that is specific to the product. */
    Optional<String> remedy(SQLException e);
}
