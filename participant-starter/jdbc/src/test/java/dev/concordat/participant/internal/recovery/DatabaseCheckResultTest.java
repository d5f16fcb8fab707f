package dev.concordat.participant.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.ParticipantName;
import java.sql.Array;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentMatchers;
import org.mockito.Mockito;

/** Tests the consequences of a database check. The integration tests cover the query itself. */
class DatabaseCheckResultTest {

    private final DataSource dataSource = Mockito.mock();
    private final Connection connection = Mockito.mock();
    private final ResultSet row = Mockito.mock();
    private final DatabaseChecker checker =
            new DatabaseChecker(dataSource, new Gid.Owner("concordat", new ParticipantName("bank")), () -> true);

    DatabaseCheckResultTest() throws SQLException {
        Statement statement = Mockito.mock();
        Mockito.when(dataSource.getConnection()).thenReturn(connection);
        Mockito.when(connection.createStatement()).thenReturn(statement);
        Mockito.when(statement.executeQuery(ArgumentMatchers.anyString())).thenReturn(row);
    }

    private void givenStatus(int slots, boolean fence) throws SQLException {
        Mockito.when(row.next()).thenReturn(true, false);
        Mockito.when(row.getInt("slots")).thenReturn(slots);
        Array none = Mockito.mock();
        Mockito.when(none.getArray()).thenReturn(new String[0]);
        Mockito.when(row.getArray("prepared")).thenReturn(none);
        Mockito.when(row.getBoolean("fence")).thenReturn(fence);
        Mockito.when(row.getBoolean("writable")).thenReturn(fence);
    }

    @Test
    void onlyAnUnfitDatabaseFailsStartup() throws SQLException {
        givenStatus(10, true);
        assertThatCode(() -> checker.checkAtStartup("orders")).doesNotThrowAnyException();

        givenStatus(10, false);
        assertThatThrownBy(() -> checker.checkAtStartup("orders"))
                .isInstanceOfSatisfying(
                        UnfitDatabaseException.class,
                        unfit -> assertThat(unfit.findings())
                                .singleElement()
                                .extracting(Diagnosis::problem)
                                .asString()
                                .contains("concordat_fence is missing"));
    }

    @Test
    void unreachableDatabaseDoesNotFailStartup() throws SQLException {
        Mockito.when(dataSource.getConnection()).thenThrow(new SQLException("away"));

        assertThatCode(() -> checker.checkAtStartup("orders")).doesNotThrowAnyException();
        assertThatCode(checker::requireSupportedAtStartup).doesNotThrowAnyException();
    }

    @Test
    void rejectsAnUnsupportedProduct() throws SQLException {
        DatabaseMetaData metaData = Mockito.mock();
        Mockito.when(connection.getMetaData()).thenReturn(metaData);
        Mockito.when(metaData.getDatabaseProductName()).thenReturn("PostgreSQL", "H2");

        assertThatCode(checker::requireSupportedAtStartup).doesNotThrowAnyException();
        assertThatThrownBy(checker::requireSupportedAtStartup)
                .isInstanceOf(UnfitDatabaseException.class)
                .hasMessageContaining("H2");
    }

    @Test
    void rejectsPostgresqlBefore14AndAcceptsEveryLaterVersion() throws SQLException {
        DatabaseMetaData metaData = Mockito.mock();
        Mockito.when(connection.getMetaData()).thenReturn(metaData);
        Mockito.when(metaData.getDatabaseProductName()).thenReturn("PostgreSQL");
        Mockito.when(metaData.getDatabaseMajorVersion()).thenReturn(13, 14, 19);

        assertThatThrownBy(checker::requireSupportedAtStartup)
                .isInstanceOfSatisfying(UnfitDatabaseException.class, unfit -> {
                    assertThat(unfit.findings().get(0).problem()).contains("PostgreSQL 13", "14 or later");
                    assertThat(unfit.findings().get(0).remedy()).contains("14 to 18", "excluded-data-sources");
                });
        assertThatCode(checker::requireSupportedAtStartup).doesNotThrowAnyException();
        assertThatCode(checker::requireSupportedAtStartup).doesNotThrowAnyException();
    }
}
