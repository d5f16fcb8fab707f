package dev.concordat.verification.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class WarmUpTest {

    @Test
    void warmUpContinuesUntilTwoSlicesAgree() throws InterruptedException {
        Iterator<Double> rates = List.of(100.0, 100.0, 200.0, 300.0, 310.0, 0.0).iterator();

        assertThat(new WarmUp(Duration.ofMinutes(1)).run("it", List.of(), rates::next))
                .isTrue();
        assertThat(rates).toIterable().containsExactly(0.0);
    }

    @Test
    void stopsAtTheTimeLimit() throws InterruptedException {
        assertThat(new WarmUp(Duration.ofNanos(-1)).run("it", List.of(), () -> 1))
                .isFalse();
    }

    /** Compiler threads are identified by name. If the names changed, every JVM would appear warm immediately. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void findsCompilerThreadsOfThisJvm() {
        CpuUsage used = CpuUsage.of(ProcessHandle.current());

        assertThat(used.jitTime()).isPositive().isLessThan(used.cpu());
    }
}
