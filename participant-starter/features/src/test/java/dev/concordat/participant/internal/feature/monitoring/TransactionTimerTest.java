package dev.concordat.participant.internal.feature.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TransactionTimerTest {

    @Test
    void namesBeyondTheLimitShareOneSeries() {
        TransactionTimer timer = new TransactionTimer();

        for (int i = 0; i < TransactionTimer.MAX_NAMES; i++) {
            assertThat(timer.limited("order " + i)).isEqualTo("order " + i);
        }

        assertThat(timer.limited("one more")).isEqualTo("other");
        assertThat(timer.limited("order 0")).isEqualTo("order 0");
    }
}
