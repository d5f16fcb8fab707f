package dev.concordat.participant.internal.transaction.outgoing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class QueuedCallsTest {

    private static final URI STOCK = URI.create("http://stock/sell");
    private static final TransactionId HOLDER = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);
    private static final TransactionId WAITER = TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]);
    private static final String WARNING = "did not get past other calls";

    private final AtomicLong now = new AtomicLong();
    private final QueuedCalls calls = new QueuedCalls(now::get);

    @ParameterizedTest
    @CsvSource({
        "5, true, 500, true, true",
        "4, true, 500, true, false",
        "5, false, 500, true, false",
        "5, true, 499, true, false",
        "5, true, 500, false, false"
    })
    void warnsIfAHolderWaitsBehindFiveCallsUntilOneTimesOut(
            int ahead, boolean calledBefore, long millis, boolean failed, boolean warns, CapturedOutput output) {
        calls.watch(calledBefore ? HOLDER : WAITER, STOCK).onResponse(200);
        List<QueuedCalls.Watch> waiting = begin(ahead);
        QueuedCalls.Watch holder = calls.watch(HOLDER, STOCK);

        now.addAndGet(Duration.ofMillis(millis).toNanos());
        waiting.get(0).end(failed);
        holder.end(false);

        assertThat(output.getAll().contains(WARNING)).isEqualTo(warns);
    }

    @Test
    void doesNotWarnIfACallHasPassedAsManyOthers(CapturedOutput output) {
        List<QueuedCalls.Watch> waiting = begin(8);
        calls.watch(HOLDER, STOCK).end(false);
        QueuedCalls.Watch slow = calls.watch(HOLDER, STOCK);

        now.addAndGet(Duration.ofSeconds(10).toNanos());
        waiting.get(0).end(true);
        slow.end(true);

        assertThat(output).doesNotContain(WARNING);
    }

    private List<QueuedCalls.Watch> begin(int count) {
        return Stream.generate(() -> calls.watch(WAITER, STOCK)).limit(count).toList();
    }
}
