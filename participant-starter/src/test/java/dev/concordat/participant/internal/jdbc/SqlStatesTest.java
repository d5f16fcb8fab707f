package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which failures of a PREPARE leave it open whether it was carried out. */
class SqlStatesTest {

    @ParameterizedTest
    @ValueSource(strings = {"08006", "57P01", "XX000", "58030", "57014"})
    void whatBreaksTheConnectionOrTheServerLeavesItOpen(String state) {
        assertThat(SqlStates.isOutcomeUnknown(new SQLException("lost", state))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"23505", "53200", "0A000"})
    void whatTheServerRefusesWasNotCarriedOut(String state) {
        assertThat(SqlStates.isOutcomeUnknown(new SQLException("refused", state)))
                .isFalse();
    }

    @Test
    void theStateMayStandInTheCause() {
        SQLException refused = new SQLException("refused", "23505");

        assertThat(SqlStates.of(new IllegalStateException(new SQLException("a pool's", refused))))
                .isEqualTo("23505");
        assertThat(SqlStates.of(null)).isEmpty();
        assertThat(SqlStates.isOutcomeUnknown(new SQLException("nobody says"))).isTrue();
    }
}
