package dev.concordat.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class WarmUpTest {

    @Test
    void itGoesOnUntilTwoSlicesAgree() throws InterruptedException {
        Iterator<Double> rates = List.of(100.0, 100.0, 200.0, 300.0, 310.0, 0.0).iterator();

        String said = WarmUp.of("it", List.of(), Duration.ofMinutes(1), rates::next);

        assertThat(said).startsWith("it: warm");
        assertThat(rates).toIterable().containsExactly(0.0);
    }

    @Test
    void whenItsTimeIsUpItSaysSo() throws InterruptedException {
        assertThat(WarmUp.of("it", List.of(), Duration.ofNanos(-1), () -> 1)).startsWith("it: NOT WARM");
    }

    /** Known by the names of their threads: with others everything would seem warm at once. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void theCompilersOfThisJavaAreFound() {
        Usage used = Usage.of(ProcessHandle.current());

        assertThat(used.compiling()).isPositive().isLessThan(used.cpu());
    }
}
