package dev.concordat.participant.internal.jdbc.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SiteSamplerTest {

    private final AtomicLong nanos = new AtomicLong();
    private final SiteSampler sampler = new SiteSampler(nanos::get);

    private long searches(int kind) {
        return IntStream.range(0, 1_000).filter(run -> sampler.tryAcquire(kind)).count();
    }

    @Test
    void frequentWorkGetsABurstAndThenTenSearchesASecond() {
        assertThat(searches(1)).isEqualTo(SiteSampler.BURST);

        nanos.addAndGet(Duration.ofSeconds(1).toNanos());

        assertThat(searches(1)).isEqualTo(10);
    }

    @Test
    void frequentWorkDoesNotHideOtherWork() {
        searches(1);

        assertThat(sampler.tryAcquire(2)).isTrue();
    }
}
