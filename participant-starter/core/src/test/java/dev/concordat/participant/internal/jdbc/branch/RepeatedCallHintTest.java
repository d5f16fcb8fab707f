package dev.concordat.participant.internal.jdbc.branch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.TransactionId;
import org.junit.jupiter.api.Test;

class RepeatedCallHintTest {

    private static final TransactionId ONE = TransactionId.of(1, new byte[10]);
    private static final TransactionId OTHER = TransactionId.of(2, new byte[10]);

    private final RepeatedCallHint calls = new RepeatedCallHint(() -> 0);

    @Test
    void firstCallOfATransactionIsNotReported() {
        assertThat(calls.recordPrepared(ONE, "create")).isFalse();
        assertThat(calls.recordPrepared(OTHER, "change")).isFalse();
    }

    @Test
    void eachPairOfMethodsIsReportedOnce() {
        calls.recordPrepared(ONE, "create");
        calls.recordPrepared(OTHER, "create");

        assertThat(calls.recordPrepared(ONE, "change")).isTrue();
        assertThat(calls.recordPrepared(OTHER, "change")).isFalse();
        assertThat(calls.recordPrepared(OTHER, "close")).isTrue();
    }
}
