package dev.concordat.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CancelCauseTest {

    @ParameterizedTest
    @CsvSource({
        "requested: rejected: rejected: twice, false, rejected, rejected: twice",
        "requested: rejected: deadline-passed, true, rejected, deadline-passed",
        "requested: rejected, false, rejected,",
        "requested: deadline-passed: the ticket is old, true, operator, deadline-passed: the ticket is old",
        "requested, true, operator,",
        "deadline-passed, false, expired,",
        "requested: deadline-passed: it timed out, false, expired,",
        "deadline-passed: initiator-silent: no heartbeat, false, failed, initiator-silent: no heartbeat",
        "requested: the method threw X after rejected: y, false, failed, the method threw X after rejected: y",
        "vote-refused, false, failed, vote-refused",
        "requested, false, failed,"
    })
    void onlyTheStartOfTheDetailSelectsTheKind(String detail, boolean byOperator, String kind, @Nullable String text) {
        assertThat(CancelCause.ofAbort(detail, byOperator)).isEqualTo(new CancelCause(kind, text));
    }
}
