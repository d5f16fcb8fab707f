package dev.concordat.coordinator.web.problem;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryAfterPolicyTest {

    private static final long SECOND = 1_000_000_000;

    private final RetryAfterPolicy policy = new RetryAfterPolicy();

    private int longestOf(int refusals, long nanos) {
        return IntStream.range(0, refusals)
                .map(i -> policy.nextDelaySeconds(nanos + i))
                .max()
                .orElseThrow();
    }

    @Test
    void fewRejectionsGetAShortRetryAfter() {
        assertThat(longestOf(40, 5 * SECOND)).isEqualTo(2);
    }

    @Test
    void manyRejectionsLengthenRetryAfterUntilTheyDecline() {
        longestOf(2_000, 5 * SECOND);
        assertThat(longestOf(200, 6 * SECOND)).isEqualTo(10);
        assertThat(longestOf(40, 7 * SECOND)).isBetween(3, 6);
        assertThat(longestOf(40, 8 * SECOND)).isEqualTo(2);
    }

    @Test
    void oldRejectionsNoLongerCount() {
        longestOf(2_000, 5 * SECOND);

        assertThat(longestOf(40, 9 * SECOND)).isEqualTo(2);
    }
}
