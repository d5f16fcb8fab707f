package dev.concordat.participant.internal.feature.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TccBackOffTest {

    private static final BranchKey BRANCH =
            new BranchKey(TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]), new BranchId("1.0tcc"));

    private final AtomicLong nanos = new AtomicLong();
    private final TccBackOff backOff = new TccBackOff(nanos::get);

    @Test
    void doublesThePauseUpToTenSeconds() {
        for (long millis : new long[] {200, 400, 800, 1_600, 3_200, 6_400, 10_000, 10_000}) {
            backOff.recordFailure(BRANCH, "down");

            nanos.addAndGet(Duration.ofMillis(millis).toNanos() - 1);
            assertThat(backOff.pauseReason(BRANCH)).contains("down");
            nanos.incrementAndGet();
            assertThat(backOff.pauseReason(BRANCH)).isEmpty();
        }
    }

    @Test
    void keepsOnlyTheStartOfALongError() {
        backOff.recordFailure(
                BRANCH, TccHandlers.describe("confirm", "pay", new IllegalStateException("x".repeat(9_999))));

        assertThat(backOff.pauseReason(BRANCH).orElseThrow())
                .startsWith("confirm of 'pay' failed")
                .hasSize(500);
    }

    @Test
    void longErrorEndsWithAWholeCharacter() {
        String emoji = Character.toString(0x1F600);
        for (String name : List.of("pay", "book")) {
            assertThat(TccHandlers.describe("confirm", name, new IllegalStateException(emoji.repeat(500))))
                    .endsWith(emoji);
        }
    }

    @Test
    void reportsOnlyChangedErrorsAsNew() {
        assertThat(backOff.recordFailure(BRANCH, "down")).isTrue();
        assertThat(backOff.recordFailure(BRANCH, "down")).isFalse();
        assertThat(backOff.recordFailure(BRANCH, "declined")).isTrue();
    }
}
