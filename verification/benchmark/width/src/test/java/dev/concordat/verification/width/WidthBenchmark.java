package dev.concordat.verification.width;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.CpuUsage;
import dev.concordat.verification.support.GeneratedTable;
import dev.concordat.verification.support.WarmUp;
import dev.concordat.verification.width.Servers.Engine;
import dev.concordat.verification.width.app.Case;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Measures the cases on each database, and writes the table. {@code docs/internals/benchmarks.md} has the method. */
class WidthBenchmark {

    private static final PrintStream OUT = System.out;
    private static final Predicate<String> SELECTED =
            Pattern.compile(System.getProperty("width.cases", "")).asPredicate();
    private static final double SCALE = Double.parseDouble(System.getProperty("width.scale", "1"));
    private static final int CALLS = (int) (20_000 * Math.min(1, SCALE));
    private static final int CALLS_PER_TRANSACTION = 20;
    private static final String HEAP = Row.format("live heap after %,d calls", CALLS);

    private final long begin = System.nanoTime();
    private final Map<String, Map<Engine, Row>> table = new LinkedHashMap<>();
    private final List<String> failed = new ArrayList<>();

    @Test
    void measure() throws IOException {
        for (String name :
                System.getProperty("width.databases", "postgresql,mysql").split(",", -1)) {
            Engine engine = Engine.valueOf(name.toUpperCase(Locale.ROOT));
            try (Servers servers = new Servers(engine);
                    Subject starter = new Subject(true, servers);
                    Subject control = new Subject(false, servers)) {
                servers.awaitReady();
                starter.awaitReady();
                control.awaitReady();
                log(engine + " has started");
                measure(engine, servers, new Rounds(starter, control, SCALE));
            }
            write();
        }
        assertThat(failed)
                .as("the failed cases; see the output, and the logs in " + Servers.TARGET)
                .isEmpty();
    }

    private void measure(Engine engine, Servers servers, Rounds rounds) {
        Subject starter = rounds.starter();
        List<Row> last = measureTools(servers, starter);
        List<Case> cases = starter.cases().stream()
                .filter(row -> SELECTED.test(row.label()) && (engine == Engine.POSTGRESQL || row.usesDatabase()))
                .sorted(Comparator.comparing(Case::global))
                .toList();
        cases.forEach(row -> attempt(row.label(), () -> rounds.check(row)));
        log("Every case has run once");
        double idle = starter.liveMegabytes();
        if (engine == Engine.POSTGRESQL) {
            attempt(HEAP, () -> {
                makeCalls(rounds);
                last.add(heap(HEAP, rounds, idle));
            });
        }
        cases.forEach(row -> attempt(row.label(), () -> rounds.warmUp(row)));
        log("Every case has warmed up");
        cases.forEach(row -> attempt(row.label(), () -> add(engine, measure(row, rounds))));
        last.add(heap("live heap after all cases", rounds, idle));
        last.forEach(row -> add(engine, row));
    }

    private Row measure(Case row, Rounds rounds) {
        // The compilers take the hottest methods first, so they turn to this case.
        rounds.warmUp(row);
        List<ProcessHandle> jvms =
                List.of(rounds.starter().jvm(), rounds.control().jvm());
        List<CpuUsage> before = WarmUp.usages(jvms);
        Row result = rounds.measure(row);
        log(Row.format("%s, compilers take %.0f %%", result, 100 * WarmUp.jitShare(before, WarmUp.usages(jvms))));
        return result;
    }

    private List<Row> measureTools(Servers servers, Subject starter) {
        starter.run(find(starter, "inside: JDBC update"), 1, 1, Duration.ZERO);
        starter.run(find(starter, "inside: RestClient call"), 1, 1, Duration.ZERO);
        Tools tools = new Tools(servers, starter);
        List<Row> rows = new ArrayList<>();
        attempt(Tools.HISTORY, () -> servers.history().map(tools::history).ifPresent(rows::add));
        attempt(Tools.AUDIT, () -> rows.add(tools.audit()));
        rows.forEach(this::log);
        return rows;
    }

    /** Runs a step of a selected case. A failure ends only that case, so that the table has the others. */
    private void attempt(String label, Runnable step) {
        try {
            if (SELECTED.test(label) && !failed.contains(label)) {
                step.run();
            }
        } catch (RuntimeException | AssertionError e) {
            failed.add(label);
            log("FAILED: " + label + ": " + e);
        }
    }

    /** The control makes the calls too, so that both JVMs are equally warm. */
    private static void makeCalls(Rounds rounds) {
        Case row = find(rounds.starter(), "inside: call that updates and publishes");
        int transactions = CALLS / CALLS_PER_TRANSACTION;
        CompletableFuture<?> control = CompletableFuture.runAsync(
                () -> rounds.control().run(row, CALLS_PER_TRANSACTION, transactions, Duration.ZERO));
        rounds.starter().run(row, CALLS_PER_TRANSACTION, transactions, Duration.ZERO);
        control.join();
    }

    private Row heap(String label, Rounds rounds, double idle) {
        double live = rounds.starter().liveMegabytes();
        String memory = Row.format("%.0f (%.0f) MB", live, rounds.control().liveMegabytes());
        Row row = new Row(label, "", Row.format("%.2f of idle", live / idle), "", memory, "");
        log(row);
        return row;
    }

    private static Case find(Subject subject, String prefix) {
        return subject.cases().stream()
                .filter(row -> row.label().startsWith(prefix))
                .findFirst()
                .orElseThrow();
    }

    private void add(Engine engine, Row row) {
        table.computeIfAbsent(row.label(), label -> new EnumMap<>(Engine.class)).put(engine, row);
    }

    private void write() throws IOException {
        List<String> lines = new ArrayList<>();
        table.forEach((label, rows) -> lines.add(rows.getOrDefault(Engine.POSTGRESQL, Row.empty(label))
                .beside(rows.getOrDefault(Engine.MYSQL, Row.empty(label)))));
        String markdown = Row.HEADER + "\n" + String.join("\n", lines) + "\n";
        Files.writeString(Servers.TARGET.resolve("width.md"), markdown);
        if (System.getProperty("width.write") != null) {
            Path page = Path.of(System.getProperty("test.repository"), "docs/reference/performance.md");
            Files.writeString(
                    page, GeneratedTable.replaceIn(Files.readString(page), "## What each feature costs", lines));
        }
    }

    private void log(Object line) {
        OUT.println(Duration.ofNanos(System.nanoTime() - begin).toSeconds() + " s: " + line);
    }
}
