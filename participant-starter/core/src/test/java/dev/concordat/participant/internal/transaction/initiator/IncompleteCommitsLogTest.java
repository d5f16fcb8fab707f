package dev.concordat.participant.internal.transaction.initiator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class IncompleteCommitsLogTest {

    @Test
    void repeatedWarningsAreSummarized(CapturedOutput output) {
        AtomicLong nanos = new AtomicLong();
        IncompleteCommits commits = new IncompleteCommits(nanos::get);

        for (int minute = 0; minute <= 10; minute++) {
            nanos.set(Duration.ofMinutes(minute).toNanos());
            commits.report(TransactionId.of(minute, new byte[10]), List.of("hotel"), Duration.ofSeconds(1));
        }

        assertThat(output.getAll().lines().filter(line -> line.contains("participant=hotel")))
                .hasSize(2)
                .last()
                .asString()
                .contains("sinceLastWarning=10");
    }
}
