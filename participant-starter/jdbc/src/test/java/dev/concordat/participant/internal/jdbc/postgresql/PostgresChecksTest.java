package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.ParticipantName;
import org.junit.jupiter.api.Test;

class PostgresChecksTest {

    @Test
    void withoutSlotsTheRemedyNamesTheSettingAndTheRestart() {
        assertThat(PostgresChecks.findings(0, true, true)).singleElement().satisfies(finding -> {
            assertThat(finding.problem()).contains("max_prepared_transactions is 0");
            assertThat(finding.remedy())
                    .contains("max_prepared_transactions in postgresql.conf")
                    .contains("restart PostgreSQL");
        });
    }

    @Test
    void missingTablesAndPrivilegesHaveTheirRemedies() {
        assertThat(PostgresChecks.findings(100, false, false))
                .extracting(Diagnosis::remedy)
                .singleElement()
                .asString()
                .contains("classpath:db/participant");
        assertThat(PostgresChecks.findings(100, true, false))
                .extracting(Diagnosis::remedy)
                .singleElement()
                .asString()
                .contains("Grant");
    }

    @Test
    void aFitDatabaseHasNoFindings() {
        assertThat(PostgresChecks.findings(100, true, true)).isEmpty();
    }

    @Test
    void findingsAreRemembered() {
        DatabaseChecker checker = new DatabaseChecker(
                new ScriptedDatabase("app").withSlots(5),
                new Gid.Owner("concordat", new ParticipantName("bank")),
                () -> true);
        assertThat(checker.lastStatus()).isNull();

        DatabaseStatus found = checker.check();

        assertThat(found.slots()).isEqualTo(5);
        assertThat(checker.lastStatus()).isEqualTo(found);
    }
}
