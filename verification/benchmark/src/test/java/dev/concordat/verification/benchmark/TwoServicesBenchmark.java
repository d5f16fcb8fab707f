package dev.concordat.verification.benchmark;

import org.junit.jupiter.api.Test;

/** Compares transfers between two services with and without a global transaction. */
class TwoServicesBenchmark {

    private final Settings settings = Settings.ofSystem();

    @Test
    void measure() throws Exception {
        try (PostgresBanks banks = new PostgresBanks(new Report("two-services"));
                Coordinators one = new Coordinators(1);
                Coordinators three = new Coordinators(3);
                Services ofOne = new Services(banks.first(), banks.second(), one.urls(), "auto");
                Services withCallbacks = new Services(banks.first(), banks.second(), one.urls(), "callback");
                Services ofThree = new Services(banks.first(), banks.second(), three.urls(), "auto");
                Subjects subjects = new Subjects(settings)) {
            subjects.add("not atomic", () -> new Calls(ofOne, one, false));
            subjects.add("one coordinator", () -> new Calls(ofOne, one, true));
            subjects.add("one coordinator with callbacks", () -> new Calls(withCallbacks, one, true));
            subjects.add(
                    "one coordinator without waiting",
                    () -> new Calls(ofOne, one, true, "concordat.await-completion=0s"));
            subjects.add("three coordinators", () -> new Calls(ofThree, three, true));
            banks.compare("Two services", subjects, settings);
        }
    }
}
