package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which failures of PREPARE leave it unknown whether the statement was executed. */
class PostgresStatesTest {

    @ParameterizedTest
    @ValueSource(strings = {"08006", "57P01", "XX000", "58030", "57014"})
    void connectionOrServerFailureLeavesTheResultUnknown(String state) {
        assertThat(PostgresStates.isOutcomeUnknown(new SQLException("lost", state)))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"23505", "53200", "0A000"})
    void statementRejectedByTheServerWasNotExecuted(String state) {
        assertThat(PostgresStates.isOutcomeUnknown(new SQLException("refused", state)))
                .isFalse();
    }

    @Test
    void sqlStateMayBeInTheCause() {
        SQLException refused = new SQLException("refused", "23505");

        assertThat(SqlStates.of(new IllegalStateException(new SQLException("a pool's", refused))))
                .isEqualTo("23505");
        assertThat(SqlStates.of(null)).isEmpty();
        assertThat(PostgresStates.isOutcomeUnknown(new SQLException("nobody says")))
                .isTrue();
    }
}
