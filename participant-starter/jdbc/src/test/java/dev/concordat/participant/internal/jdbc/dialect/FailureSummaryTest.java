package dev.concordat.participant.internal.jdbc.dialect;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.BatchUpdateException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a summary names a violated constraint, and none of the row's values. */
class FailureSummaryTest {

    private static final String DETAIL = "\n  Detail: Key (mail)=(x constraint \"secret\") already exists.";

    @ParameterizedTest
    @ValueSource(strings = {"one_per_seat", "seat-is-unique", "one per seat", "Plätze.eindeutig$", "a\"b"})
    void keepsTheNameAndTheWordsOfADuplicateKey(String name) {
        String violation = "duplicate key value violates unique constraint \"" + name + "\"";

        assertThat(FailureSummary.ofVote(new SQLException("ERROR: " + violation + DETAIL, "23505")))
                .isEqualTo("a violation of the constraint " + name + " (java.sql.SQLException, SQLSTATE 23505): "
                        + violation);
    }

    @ParameterizedTest
    @CsvSource({
        "23503, 'update or delete on table \"a\" ', violates foreign key constraint \"a-b\", ' on table \"b\"'",
        "23P01, '', conflicting key value violates exclusion constraint \"no overlap\", ''"
    })
    void keepsThoseOfOtherDeferredConstraints(String state, String before, String violation, String after) {
        assertThat(FailureSummary.ofVote(new SQLException("ERROR: " + before + violation + after + DETAIL, state)))
                .endsWith(violation);
    }

    @Test
    void takesNoNameFromAValue() {
        SQLException batch = new BatchUpdateException(
                "Batch entry 0 insert into a values (' constraint \"secret\"')", "23505", new int[0]);
        batch.setNextException(
                new SQLException("ERROR: duplicate key value violates unique constraint \"a_pkey\"", "23505"));

        assertThat(FailureSummary.ofVote(batch)).contains("a_pkey").doesNotContain("secret");
        assertThat(FailureSummary.ofVote(new SQLException("Duplicate entry ' constraint \"secret\"'", "23000", 1062)))
                .doesNotContain("secret");
    }
}
