package dev.concordat.verification.benchmark;

import dev.concordat.verification.benchmark.coordinator.Throughput;
import org.junit.jupiter.api.Test;

/** Measures the commits per second of one coordinator and of three. */
class ThroughputBenchmark {

    private final Settings settings = Settings.ofSystem();
    private final Report report = new Report("throughput");

    @Test
    void measure() throws Exception {
        try (Coordinators one = new Coordinators(1)) {

            Throughput.measure("one coordinator", one, settings, settings.warmUp(), report);
        }
        try (Coordinators three = new Coordinators(3)) {
            Throughput.measure("three coordinators", three, settings, settings.warmUp(), report);
        }
    }
}
