package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commit of an apparently read-only transaction against a real PostgreSQL. */
@Tag("postgresql")
class GuardedCommitIT {

    private final Database database = PostgresServer.shared().createDatabase();
    private final JdbcFixture fixture = new JdbcFixture(database).withTables();

    private static boolean end(Connection connection) throws SQLException {
        return ReadOnlyCommit.commit(
                connection, new PostgresDriver(connection, new PostgresRules(), new HeldSettings()));
    }

    @Test
    void readOnlyTransactionIsCommitted() throws SQLException {
        try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);
            JdbcFixture.execute(connection, "select text from note");

            assertThat(end(connection)).isTrue();
            assertThat(new PostgresDriver(connection, new PostgresRules(), new HeldSettings()).state())
                    .isEqualTo(DriverView.State.IDLE);
        }
    }

    /** The driver may set its own savepoints, and rolls back to them when a statement fails. */
    @ParameterizedTest
    @ValueSource(strings = {"never", "conservative", "always"})
    void writingTransactionStaysOpenAndUnchanged(String autosave) throws SQLException {
        String separator = database.url().contains("?") ? "&" : "?";
        Database saving = new Database(
                database.name(),
                database.url() + separator + "autosave=" + autosave,
                database.user(),
                database.password());
        try (Connection connection = saving.connect()) {
            connection.setAutoCommit(false);
            JdbcFixture.execute(connection, "insert into note values ('" + autosave + "')");

            assertThat(end(connection)).isFalse();
            assertThat(fixture.notes()).as("others see nothing yet").isEmpty();

            connection.commit();
            assertThat(fixture.notes()).containsExactly(autosave);
        }
    }

    /** Row locks count as writes, because they must last until the outcome. */
    @Test
    void transactionWithRowLocksIsNotReadOnly() throws SQLException {
        fixture.execute("insert into note values ('locked')");
        try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);
            JdbcFixture.execute(connection, "select text from note for key share");

            assertThat(end(connection)).isFalse();
        }
    }

    /** COMMIT alone would roll back without an error. */
    @Test
    void aFailedTransactionIsNotTakenForCommitted() throws SQLException {
        try (Connection connection = database.connect()) {
            connection.setAutoCommit(false);
            assertThatThrownBy(() -> JdbcFixture.execute(connection, "select no_such_column"));

            SQLException thrown = catchThrowableOfType(SQLException.class, () -> end(connection));

            assertThat(thrown.getSQLState()).isEqualTo(PostgresStates.IN_FAILED_TRANSACTION);
        }
    }
}
