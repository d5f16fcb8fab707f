package dev.concordat.participant.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.testapp.ScriptedDatabase;
import java.util.List;
import org.junit.jupiter.api.Test;

class DatabaseCheckerTest {

    @Test
    void withoutSlotsTheRemedyNamesTheSettingAndTheRestart() {
        assertThat(DatabaseChecker.findings(new DatabaseChecker.Vitals(0, List.of(), true, true, 0)))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.problem()).contains("max_prepared_transactions is 0");
                    assertThat(finding.remedy())
                            .contains("max_prepared_transactions in postgresql.conf")
                            .contains("restart PostgreSQL");
                });
    }

    @Test
    void missingTablesAndPrivilegesHaveTheirRemedies() {
        assertThat(DatabaseChecker.findings(new DatabaseChecker.Vitals(100, List.of(), false, false, 0)))
                .extracting(Diagnosis::remedy)
                .singleElement()
                .asString()
                .contains("classpath:db/participant");
        assertThat(DatabaseChecker.findings(new DatabaseChecker.Vitals(100, List.of(), true, false, 0)))
                .extracting(Diagnosis::remedy)
                .singleElement()
                .asString()
                .contains("Grant");
    }

    @Test
    void aFitDatabaseHasNoFindings() {
        assertThat(DatabaseChecker.findings(new DatabaseChecker.Vitals(100, List.of(), true, true, 9_999)))
                .isEmpty();
    }

    @Test
    void findingsAreRemembered() {
        DatabaseChecker doctor = new DatabaseChecker(new ScriptedDatabase("app").hasSlots(5));
        assertThat(doctor.last()).isNull();

        DatabaseChecker.Vitals found = doctor.examine();

        assertThat(found.slots()).isEqualTo(5);
        assertThat(doctor.last()).isEqualTo(found);
    }
}
