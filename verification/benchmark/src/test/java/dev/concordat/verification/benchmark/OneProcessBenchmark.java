package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.Database;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares Concordat with in-process transaction managers, in one process that writes to two databases: first on
 * PostgreSQL, then on MariaDB.
 */
class OneProcessBenchmark {

    private final Settings settings = Settings.ofSystem();
    private final Report report = new Report("one-process");

    @Test
    void measure(@TempDir Path stores) throws Exception {
        try (Coordinators one = new Coordinators(1)) {
            try (PostgresBanks banks = new PostgresBanks(report);
                    Subjects subjects = new Subjects(settings)) {
                Database first = banks.first();
                Database second = banks.second();
                addCommon(subjects, first, second, one, stores);
                subjects.add("Atomikos", () -> new Atomikos(first, second, stores));
                subjects.add(
                        "three coordinators",
                        () -> new Concordat(first, second, subjects.register(new Coordinators(3))));
                banks.compare("One process on PostgreSQL", subjects, settings);
            }
            try (MariaDbBanks banks = new MariaDbBanks(report);
                    Subjects subjects = new Subjects(settings)) {
                addCommon(subjects, banks.first(), banks.second(), one, stores);
                banks.compare("One process on MariaDB", subjects, settings);
            }
        }
    }

    private static void addCommon(Subjects subjects, Database first, Database second, Coordinators one, Path stores) {
        subjects.add("hand-written 2PC", () -> new BareTwoPhase(first, second, stores.resolve("bare.log")));
        subjects.add("not atomic", () -> new TwoCommits(first, second));
        subjects.add("Narayana", () -> new Narayana(first, second, stores.resolve("narayana")));
        subjects.add("one coordinator", () -> new Concordat(first, second, one));
    }
}
