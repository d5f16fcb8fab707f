package dev.concordat.verification.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class WarmUpTest {

    private final Figures figures;

    WarmUpTest(@TempDir Path directory) {
        figures = new Figures(directory.resolve("figures"));
    }

    @Test
    void warmUpContinuesUntilTwoSlicesAgree() throws InterruptedException {
        Iterator<Double> rates = List.of(100.0, 100.0, 200.0, 300.0, 310.0, 0.0).iterator();

        new WarmUp(Duration.ofMinutes(1), figures).run("it", List.of(), rates::next);

        assertThat(figures.read()).isEmpty();
        assertThat(rates).toIterable().containsExactly(0.0);
    }

    @Test
    void recordsIncompleteWarmUpAfterTimeLimit() throws InterruptedException {
        new WarmUp(Duration.ofNanos(-1), figures).run("one, of two", List.of(), () -> 1);

        assertThat(figures.read()).containsOnlyKeys(WarmUp.NOT_WARM + "one,-of-two");
    }

    /** Compiler threads are identified by name. If the names changed, every JVM would appear warm immediately. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void findsCompilerThreadsOfThisJvm() {
        Usage used = Usage.of(ProcessHandle.current());

        assertThat(used.compiling()).isPositive().isLessThan(used.cpu());
    }
}
