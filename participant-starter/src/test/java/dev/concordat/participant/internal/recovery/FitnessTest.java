package dev.concordat.participant.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;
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
class FitnessTest {

    private final DataSource dataSource = Mockito.mock();
    private final Connection connection = Mockito.mock();
    private final ResultSet row = Mockito.mock();
    private final DatabaseChecker doctor =
            new DatabaseChecker(dataSource, new Gid.Owner("concordat", new ParticipantName("bank")));

    FitnessTest() throws SQLException {
        Statement statement = Mockito.mock();
        Mockito.when(dataSource.getConnection()).thenReturn(connection);
        Mockito.when(connection.createStatement()).thenReturn(statement);
        Mockito.when(statement.executeQuery(ArgumentMatchers.anyString())).thenReturn(row);
    }

    private void finds(int slots, boolean fence) throws SQLException {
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
        finds(10, true);
        assertThatCode(() -> doctor.examineAtStart("orders")).doesNotThrowAnyException();

        finds(10, false);
        assertThatThrownBy(() -> doctor.examineAtStart("orders"))
                .isInstanceOfSatisfying(UnfitDatabaseException.class, unfit -> assertThat(unfit.findings())
                        .singleElement()
                        .extracting(Diagnosis::problem)
                        .asString()
                        .contains("concordat_fence is missing"));
    }

    @Test
    void unreachableDatabaseDoesNotFailStartup() throws SQLException {
        Mockito.when(dataSource.getConnection()).thenThrow(new SQLException("away"));

        assertThatCode(() -> doctor.examineAtStart("orders")).doesNotThrowAnyException();
        assertThatCode(doctor::requireSupportedAtStart).doesNotThrowAnyException();
    }

    @Test
    void rejectsAnUnsupportedProduct() throws SQLException {
        DatabaseMetaData metaData = Mockito.mock();
        Mockito.when(connection.getMetaData()).thenReturn(metaData);
        Mockito.when(metaData.getDatabaseProductName()).thenReturn("PostgreSQL", "H2");

        assertThatCode(doctor::requireSupportedAtStart).doesNotThrowAnyException();
        assertThatThrownBy(doctor::requireSupportedAtStart)
                .isInstanceOf(UnfitDatabaseException.class)
                .hasMessageContaining("H2");
    }

    @Test
    void rejectsPostgresqlBefore14AndAcceptsEveryLaterVersion() throws SQLException {
        DatabaseMetaData metaData = Mockito.mock();
        Mockito.when(connection.getMetaData()).thenReturn(metaData);
        Mockito.when(metaData.getDatabaseProductName()).thenReturn("PostgreSQL");
        Mockito.when(metaData.getDatabaseMajorVersion()).thenReturn(13, 14, 19);

        assertThatThrownBy(doctor::requireSupportedAtStart)
                .isInstanceOfSatisfying(UnfitDatabaseException.class, unfit -> {
                    assertThat(unfit.findings().get(0).problem()).contains("PostgreSQL 13", "14 or later");
                    assertThat(unfit.findings().get(0).remedy()).contains("14 to 18", "excluded-data-sources");
                });
        assertThatCode(doctor::requireSupportedAtStart).doesNotThrowAnyException();
        assertThatCode(doctor::requireSupportedAtStart).doesNotThrowAnyException();
    }
}
