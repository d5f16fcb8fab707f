package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.concordat.participant.internal.jdbc.dialect.FenceStore;
import dev.concordat.participant.internal.jdbc.dialect.MissingFenceException;
import dev.concordat.participant.testapp.ScriptedDatabase;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the fence table is created, for each response of the server. */
class PostgresFenceSchemaTest {

    private static final String PRESENT = "to_regclass";
    private static final String CREATE = "create table";

    private final ScriptedDatabase database = new ScriptedDatabase("app")
            .returnValue(PRESENT, "f")
            .returnValue("current_user", "app")
            .returnValue("current_schema", "orders");
    private final FenceStore schema = new PostgresDialect().fence(database);

    @Test
    void missingTableIsCreatedInOneTransactionUnderALock() throws SQLException {
        assertThat(schema.create()).isTrue();

        assertThat(database.sent()).hasSize(5);
        assertThat(database.sent().get(1)).contains("lock_timeout", "pg_advisory_xact_lock");
        assertThat(database.sent().get(3)).contains(CREATE);
        assertThat(database.sent().get(4)).isEqualTo("commit");
    }

    @Test
    void existingTableIsUnchanged() throws SQLException {
        database.returnValue(PRESENT, "t");

        assertThat(schema.create()).isFalse();

        assertThat(database.sent()).hasSize(1);
    }

    @Test
    void checksAgainAfterLosingARace() throws SQLException {
        database.failOn(CREATE, "42P07").once();

        assertThat(schema.create()).isTrue();

        assertThat(database.sent()).contains("rollback");
    }

    @Test
    void givesUpAfterRepeatedlyLosingTheRace() {
        database.failOn(CREATE, "55P03");

        assertThat(catchThrowableOfType(SQLException.class, schema::create).getSQLState())
                .isEqualTo("55P03");
        assertThat(database.sent()).filteredOn("rollback"::equals).hasSize(5);
    }

    @Test
    void otherFailuresAreNotRetried() {
        database.failOn(CREATE, "53100");

        assertThat(catchThrowableOfType(SQLException.class, schema::create).getSQLState())
                .isEqualTo("53100");
        assertThat(database.sent()).filteredOn("rollback"::equals).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"42501", "3F000", "25006"})
    void missingPrivilegeIsReportedWithTheSqlToRun(String state) {
        database.failOn(CREATE, state);

        MissingFenceException missing = catchThrowableOfType(MissingFenceException.class, schema::create);

        assertThat(missing.remedySql())
                .startsWith("set search_path = \"orders\";\n")
                .contains(CREATE)
                .endsWith("to \"app\";\n");
    }

    @Test
    void withoutASchemaTheRemedyNamesNone() {
        database.returnValue("current_schema", null).failOn(CREATE, "3F000");

        assertThat(catchThrowableOfType(MissingFenceException.class, schema::create)
                        .remedySql())
                .doesNotContain("search_path");
    }
}
