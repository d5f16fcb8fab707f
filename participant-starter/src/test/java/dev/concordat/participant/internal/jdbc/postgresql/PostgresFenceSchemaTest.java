package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.concordat.participant.internal.jdbc.dialect.MissingFenceException;
import dev.concordat.participant.internal.jdbc.fence.FenceSchema;
import dev.concordat.participant.testapp.ScriptedDatabase;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the fence table is created, for each response of the server. */
class PostgresFenceSchemaTest {

    private static final String PRESENT = "to_regclass";
    private static final String MAKE = "create table";

    private final ScriptedDatabase database = new ScriptedDatabase("app")
            .says(PRESENT, "f")
            .says("current_user", "app")
            .says("current_schema", "orders");
    private final FenceSchema schema = new FenceSchema(database);

    @Test
    void missingTableIsCreatedInOneTransactionUnderALock() throws SQLException {
        assertThat(schema.ensure()).isEqualTo(FenceSchema.Result.MADE);

        assertThat(database.sent()).hasSize(5);
        assertThat(database.sent().get(1)).contains("lock_timeout", "pg_advisory_xact_lock");
        assertThat(database.sent().get(3)).contains(MAKE);
        assertThat(database.sent().get(4)).isEqualTo("commit");
    }

    @Test
    void existingTableIsUnchanged() throws SQLException {
        database.says(PRESENT, "t");

        assertThat(schema.ensure()).isEqualTo(FenceSchema.Result.PRESENT);

        assertThat(database.sent()).hasSize(1);
    }

    @Test
    void checksAgainAfterLosingARace() throws SQLException {
        database.fails(MAKE, "42P07").once();

        assertThat(schema.ensure()).isEqualTo(FenceSchema.Result.MADE);

        assertThat(database.sent()).contains("rollback");
    }

    @Test
    void givesUpAfterRepeatedlyLosingTheRace() {
        database.fails(MAKE, "55P03");

        assertThat(catchThrowableOfType(SQLException.class, schema::ensure).getSQLState())
                .isEqualTo("55P03");
        assertThat(database.sent()).filteredOn("rollback"::equals).hasSize(5);
    }

    @Test
    void otherFailuresAreNotRetried() {
        database.fails(MAKE, "53100");

        assertThat(catchThrowableOfType(SQLException.class, schema::ensure).getSQLState())
                .isEqualTo("53100");
        assertThat(database.sent()).filteredOn("rollback"::equals).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"42501", "3F000", "25006"})
    void missingPrivilegeIsReportedWithTheSqlToRun(String state) {
        database.fails(MAKE, state);

        MissingFenceException missing = catchThrowableOfType(MissingFenceException.class, schema::ensure);

        assertThat(missing.remedySql())
                .startsWith("set search_path = \"orders\";\n")
                .contains(MAKE)
                .endsWith("to \"app\";\n");
    }

    @Test
    void withoutASchemaTheRemedyNamesNone() {
        database.says("current_schema", null).fails(MAKE, "3F000");

        assertThat(catchThrowableOfType(MissingFenceException.class, schema::ensure)
                        .remedySql())
                .doesNotContain("search_path");
    }
}
