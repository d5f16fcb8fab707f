package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Figures;
import dev.concordat.verification.support.InstalledPostgres;
import dev.concordat.verification.support.LocalPostgres;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Runs the comparison benchmarks and writes tables and charts to {@code target/cost}. Start it with {@code mvn -q -T 1
 * -Pbenchmark -pl verification/benchmark -am verify}.
 */
public final class Cost {

    private static final int MOST_CONNECTIONS = 600;
    private static final String NO_WAIT = "concordat.await-completion=0s";
    private static final PrintStream OUT = System.out;
    private static final Duration LONGEST_DELIVERY = Duration.ofMinutes(1);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);

    private final Settings settings;
    private final LocalPostgres postgres;
    private final Figures figures;
    private final Database first;
    private final Database second;

    private Cost(Settings settings, LocalPostgres postgres) {
        this.settings = settings;
        this.postgres = postgres;
        this.figures = Goals.ofCost(settings.target());
        this.first = Accounts.fill(postgres.createDatabase());
        this.second = Accounts.fill(postgres.createDatabase());
    }

    /** Runs the benchmarks, and throws an exception if money was lost or created. */
    public static void main(String[] arguments) throws Exception {
        Settings settings = Settings.ofSystem();
        Files.createDirectories(settings.target());
        try (LocalPostgres postgres = roomy()) {
            new Cost(settings, postgres).compareAll();
        }
    }

    /** Runs both comparisons with the same coordinators, which take the longest to warm up. */
    private void compareAll() throws Exception {
        try (Coordinators one = coordinators(1);
                Coordinators three = coordinators(3)) {
            inOneProcess(one, three);
            byCalls(one, three);
        }
    }

    /**
     * Starts PostgreSQL with raised limits, because each subject keeps its connections while the others run, and no
     * transaction should wait for a prepared-transaction slot.
     */
    private static LocalPostgres roomy() throws SQLException {
        LocalPostgres postgres = InstalledPostgres.preferredIn(LocalPostgres::start);
        try (Connection connection = postgres.admin().connect();
                Statement statement = connection.createStatement()) {
            statement.execute("alter system set max_connections = " + MOST_CONNECTIONS);
            statement.execute("alter system set max_prepared_transactions = " + MOST_CONNECTIONS);
            statement.execute("alter system reset shared_buffers");
            OUT.println("PostgreSQL " + connection.getMetaData().getDatabaseProductVersion());
        }
        postgres.stop();
        postgres.restart();
        return postgres;
    }

    private void inOneProcess(Coordinators one, Coordinators three) throws Exception {
        Path stores = Files.createDirectories(settings.target().resolve("stores"));
        Map<String, Supplier<Subject>> subjects = new LinkedHashMap<>();
        subjects.put("two-phase commit by hand", () -> new BareTwoPhase(first, second, stores.resolve("bare.log")));
        subjects.put("two commits, not atomic", () -> new TwoCommits(first, second));
        subjects.put("Narayana", () -> new Narayana(first, second, stores.resolve("narayana")));
        subjects.put("Atomikos", () -> new Atomikos(first, second, stores));
        subjects.put("Concordat, one coordinator", () -> new Concordat(first, second, one));
        subjects.put("Concordat, three coordinators", () -> new Concordat(first, second, three));
        compare("In one process", "in-one-process", subjects, List.of("Narayana", "Concordat, three coordinators"));
    }

    private void byCalls(Coordinators one, Coordinators three) throws Exception {
        try (Services ofOne = new Services(first, second, one.urls(), settings.target(), "auto");
                Services withCallbacks = new Services(first, second, one.urls(), settings.target(), "callback");
                Services ofThree = new Services(first, second, three.urls(), settings.target(), "auto")) {
            Map<String, Supplier<Subject>> subjects = new LinkedHashMap<>();
            subjects.put("not atomic", () -> new Calls(ofOne, one, false));
            subjects.put("one coordinator", () -> new Calls(ofOne, one, true));
            subjects.put("one coordinator with callbacks", () -> new Calls(withCallbacks, one, true));
            subjects.put("one coordinator, until the decision", () -> new Calls(ofOne, one, true, NO_WAIT));
            subjects.put("three coordinators", () -> new Calls(ofThree, three, true));
            compare("Two services", "two-services", subjects, List.of("not atomic", "one coordinator"));
        }
    }

    private Coordinators coordinators(int count) {
        return new Coordinators(count, settings.repository(), settings.target());
    }

    /**
     * Runs one comparison and writes its tables and chart.
     *
     * @param profiled the subjects to profile, which are those that a goal compares
     */
    private void compare(String title, String file, Map<String, Supplier<Subject>> makers, List<String> profiled)
            throws Exception {
        if (makers.keySet().stream().noneMatch(settings::wants)) {
            return;
        }
        Map<String, Subject> subjects = new LinkedHashMap<>();
        makers.forEach((name, maker) -> {
            if (subjects.isEmpty() || settings.wants(name)) {
                subjects.put(name, maker.get());
            }
        });
        try {
            Comparison comparison = new Comparison(new Meter(postgres), settings.slice(), settings.rounds(), figures);
            List<Table> tables = new ArrayList<>();
            // Most callers first: a single caller makes too few calls for all its code to be compiled in time.
            List<Integer> descending = settings.callers().reversed();
            for (int callers : descending) {
                comparison.warmUp(subjects, callers, settings.longestWarmUp(callers));
                Table table = new Table(title, callers, comparison.run(subjects, callers));
                tables.addFirst(table);
                table.note(figures);
                OUT.println(table.markdown());
            }
            StringBuilder text = new StringBuilder();
            tables.forEach(table -> text.append(table.markdown()));
            for (String name : profiled) {
                if (subjects.containsKey(name)) {
                    text.append(profiles(title + ", " + name, subjects.get(name), comparison));
                }
            }
            String counts = new Counts(postgres).markdown(title, subjects);
            OUT.println(counts);
            text.append(counts);
            awaitBalance();
            Files.writeString(settings.target().resolve(file + ".md"), text);
            Chart.write(settings.target().resolve(file + ".svg"), tables);
        } finally {
            subjects.values().forEach(Subject::close);
        }
    }

    /** Profiles the subject with the most and with the fewest callers. */
    private String profiles(String title, Subject subject, Comparison comparison) throws Exception {
        StringBuilder text = new StringBuilder();
        List<Integer> all = settings.callers();
        for (int callers : new LinkedHashSet<>(List.of(all.getLast(), all.getFirst()))) {
            text.append(comparison.profile(title + ", " + callers + " at once", subject, callers))
                    .append('\n');
        }
        OUT.print(text);
        return text.toString();
    }

    /** Waits until all balances sum to zero, which holds once all decisions are delivered. */
    private void awaitBalance() throws InterruptedException {
        long end = System.nanoTime() + LONGEST_DELIVERY.toNanos();
        while (Accounts.sum(first) + Accounts.sum(second) != 0) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException(
                        "money was lost or made: " + (Accounts.sum(first) + Accounts.sum(second)));
            }
            Thread.sleep(BETWEEN_LOOKS);
        }
    }
}
