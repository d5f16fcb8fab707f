package dev.concordat.verification.benchmark;

import org.junit.jupiter.api.Test;

/** Compares transfers between two services without a global transaction, with prepared branches and with TCC. */
class TwoServicesBenchmark {

    private final Settings settings = Settings.ofSystem();

    @Test
    void measure() throws Exception {
        try (PostgresBanks banks = new PostgresBanks(new Report("two-services"));
                Coordinators one = new Coordinators(1);
                Services services = new Services("polling", banks, one, Build.CURRENT);
                Subjects subjects = new Subjects(settings)) {
            subjects.add("not atomic", () -> new HttpCalls(services, one, HttpCalls.Kind.LOCAL));
            subjects.add("TCC with confirm", () -> new HttpCalls(services, one, HttpCalls.Kind.CONFIRMED));
            subjects.add("TCC", () -> new HttpCalls(services, one, HttpCalls.Kind.COMPENSATED));
            subjects.add("one coordinator", () -> new HttpCalls(services, one, HttpCalls.Kind.PREPARED));
            subjects.add(
                    "one coordinator without waiting",
                    () -> new HttpCalls(services, one, HttpCalls.Kind.PREPARED, "concordat.await-completion=0s"));
            subjects.add(
                    "one coordinator with callbacks",
                    () -> prepared(
                            subjects,
                            "callbacks",
                            banks,
                            one,
                            Build.CURRENT,
                            "--concordat.participant.delivery=callback"));
            subjects.add(
                    "three coordinators",
                    () -> prepared(
                            subjects, "replicated", banks, subjects.register(new Coordinators(3)), Build.CURRENT));
            Build.baseline()
                    .ifPresent(other -> subjects.add(
                            "baseline version",
                            () -> prepared(
                                    subjects,
                                    "baseline",
                                    banks,
                                    subjects.register(new Coordinators(1, other)),
                                    other)));
            banks.compare("Two services", subjects, settings);
        }
    }

    private static HttpCalls prepared(
            Subjects subjects,
            String name,
            PostgresBanks banks,
            Coordinators coordinators,
            Build build,
            String... arguments) {
        return new HttpCalls(
                subjects.register(new Services(name, banks, coordinators, build, arguments)),
                coordinators,
                HttpCalls.Kind.PREPARED);
    }
}
