package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.Database;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares Concordat with in-process transaction managers, in one process that writes to two databases. */
class OneProcessBenchmark {

    private final Settings settings = Settings.ofSystem();

    @Test
    void measure(@TempDir Path stores) throws Exception {
        try (PostgresBanks banks = new PostgresBanks(new Report("one-process"));
                Coordinators one = new Coordinators(1);
                Coordinators three = new Coordinators(3);
                Subjects subjects = new Subjects(settings)) {
            Database first = banks.first();
            Database second = banks.second();
            subjects.add("hand-written 2PC", () -> new BareTwoPhase(first, second, stores.resolve("bare.log")));
            subjects.add("not atomic", () -> new TwoCommits(first, second));
            subjects.add("Narayana", () -> new Narayana(first, second, stores.resolve("narayana")));
            subjects.add("Atomikos", () -> new Atomikos(first, second, stores));
            subjects.add("one coordinator", () -> new Concordat(first, second, one));
            subjects.add("three coordinators", () -> new Concordat(first, second, three));
            banks.compare("One process", subjects, settings);
        }
    }
}
