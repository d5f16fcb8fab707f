package dev.concordat.verification.benchmark;

import dev.concordat.verification.benchmark.coordinator.Throughput;
import org.junit.jupiter.api.Test;

/**
 * Measures the figures in the README in about ten minutes. The warm-up is cut short, so a thorough run gives
 * higher figures for the variants that are reported as not converged.
 */
class HeadlineBenchmark {

    private final Settings settings = Settings.ofSystem("1,64", 3, 2, 70);
    private final Report report = new Report("headline");

    @Test
    void measure() throws Exception {
        try (Coordinators one = new Coordinators(1)) {
            twoServices(one);
            Throughput.measure(
                    "one coordinator", one, settings, settings.warmUp().dividedBy(3), report);
        }
        try (Coordinators three = new Coordinators(3)) {
            Throughput.measure("three coordinators", three, settings, settings.warmUp(), report);
        }
    }

    private void twoServices(Coordinators one) throws Exception {
        try (PostgresBanks banks = new PostgresBanks(report);
                Services services = new Services("polling", banks, one, Build.CURRENT);
                Subjects subjects = new Subjects(settings)) {
            subjects.add("not atomic", () -> new HttpCalls(services, one, HttpCalls.Kind.LOCAL));
            subjects.add("one coordinator", () -> new HttpCalls(services, one, HttpCalls.Kind.PREPARED));
            banks.compare("Two services", subjects, settings);
        }
    }
}
