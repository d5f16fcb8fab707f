package dev.concordat.verification.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares this build with Narayana, with no atomicity and with the build in {@code -Dbenchmark.baseline}, within ten
 * minutes. Both builds get the same load and warm-up limit. {@code -Dbenchmark.cases} selects the cases.
 */
class LatencyBenchmark {

    private static final String CURRENT = "Concordat";
    private static final String BASELINE = "baseline";
    private static final List<String> CASES = List.of("one-process", "two-services", "single-branch");

    private final Settings settings = Settings.ofSystem("1,8,64", 5, 1, 20);

    private record Baseline(Build build, BuildLoader loader, Coordinators coordinators) implements AutoCloseable {
        static Optional<Baseline> start() throws IOException {
            Build build = Build.baseline().orElse(null);
            return build == null
                    ? Optional.empty()
                    : Optional.of(new Baseline(build, new BuildLoader(build), new Coordinators(1, build)));
        }

        @Override
        public void close() {
            coordinators.close();
        }
    }

    @Test
    void measure(@TempDir Path store) throws Exception {
        List<String> cases = Settings.listProperty("benchmark.cases", String.join(",", CASES))
                .toList();
        assertThat(cases).as("benchmark.cases").isSubsetOf(CASES);
        FutureTask<Optional<Baseline>> starting = new FutureTask<>(Baseline::start);
        Thread.ofVirtual().start(starting);
        try (PostgresBanks banks = new PostgresBanks(new Report("latency"));
                Coordinators node = new Coordinators(1);
                Baseline baseline = starting.get().orElse(null)) {
            if (cases.contains("two-services")) {
                twoServices(banks, node, baseline);
            }
            if (cases.contains("one-process")) {
                oneProcess(banks, node, baseline, store);
            }
            if (cases.contains("single-branch")) {
                singleBranch(banks, node, baseline);
            }
        }
    }

    private void twoServices(PostgresBanks banks, Coordinators node, @Nullable Baseline baseline) throws Exception {
        try (Subjects subjects = new Subjects(settings)) {
            Services services = subjects.register(new Services("current", banks, node, Build.CURRENT));
            subjects.add("not atomic", () -> HttpCalls.local(services, node));
            subjects.add(CURRENT, () -> HttpCalls.prepared(services, node));
            if (baseline != null) {
                Coordinators oldNode = baseline.coordinators();
                Services old = subjects.register(new Services(BASELINE, banks, oldNode, baseline.build()));
                subjects.add(
                        "baseline not atomic", () -> baseline.loader().start(HttpCalls.class, "local", old, oldNode));
                subjects.add(BASELINE, () -> baseline.loader().start(HttpCalls.class, "prepared", old, oldNode));
            }
            banks.compare("Two services", subjects, settings);
        }
    }

    private void oneProcess(PostgresBanks banks, Coordinators node, @Nullable Baseline baseline, Path store)
            throws Exception {
        Database first = banks.first();
        Database second = banks.second();
        try (Subjects subjects = new Subjects(settings)) {
            subjects.add("Narayana", () -> new Narayana(first, second, store));
            subjects.add("not atomic", () -> new TwoCommits(first, second));
            subjects.add(CURRENT, () -> new Concordat(first, second, node));
            if (baseline != null) {
                subjects.add(BASELINE, () -> baseline.loader()
                        .start(Concordat.class, "named", BASELINE, first, second, baseline.coordinators()));
                subjects.addIfSelected("baseline starter", () -> baseline.loader()
                        .start(Concordat.class, "named", "old-starter", first, second, node));
                subjects.addIfSelected(
                        "baseline coordinator",
                        () -> Concordat.named("new-starter", first, second, baseline.coordinators()));
            }
            banks.compare("One process", subjects, settings);
        }
    }

    private void singleBranch(PostgresBanks banks, Coordinators node, @Nullable Baseline baseline) throws Exception {
        Settings oneCaller = new Settings(
                List.of(1),
                settings.rounds(),
                settings.slice(),
                settings.warmUp().dividedBy(3),
                settings.subjects());
        Database database = banks.first();
        try (Subjects subjects = new Subjects(oneCaller)) {
            subjects.add("local transaction", () -> SingleBranch.local(database, node));
            subjects.add("one phase", () -> SingleBranch.onePhase(database, node));
            subjects.add(CURRENT, () -> SingleBranch.twoPhases("single", database, node));
            if (baseline != null) {
                subjects.add(BASELINE, () -> baseline.loader()
                        .start(SingleBranch.class, "twoPhases", "single-baseline", database, baseline.coordinators()));
            }
            banks.compare("Single branch", subjects, oneCaller);
        }
    }
}
