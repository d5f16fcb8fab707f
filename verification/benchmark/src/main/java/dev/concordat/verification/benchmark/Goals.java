package dev.concordat.verification.benchmark;

import dev.concordat.verification.support.Figures;
import dev.concordat.verification.support.WarmUp;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Writes the table of all performance goals and their results from one run to {@code target/cost/goals.md}. Start it
 * with {@code mvn -q -T 1 -Pbenchmark,goals -pl verification/benchmark -am clean verify}.
 */
public final class Goals {

    private static final PrintStream OUT = System.out;
    private static final double MILLIS = 1_000;

    private final Map<String, Double> figures;
    private final List<String> rows = new ArrayList<>();

    private Goals(Map<String, Double> figures) {
        this.figures = figures;
    }

    static Figures ofCost(Path target) {
        return new Figures(target.resolve("figures.properties"));
    }

    public static void main(String[] arguments) throws Exception {
        Settings settings = Settings.ofSystem();
        Map<String, Double> figures = new TreeMap<>();
        for (String module : List.of("participant-starter", "coordinator")) {
            figures.putAll(new Figures(settings.repository().resolve(module + "/target/figures.properties")).read());
        }
        figures.putAll(ofCost(settings.target()).read());
        String table = new Goals(figures).table();
        Files.writeString(settings.target().resolve("goals.md"), table);
        OUT.println(table);
    }

    private String table() {
        services();
        nodes();
        memory();
        crowd("1,500 callers who stay away when they are told to", "PATIENT");
        crowd("1,500 who send ten times what the node can take, in groups", "TENFOLD");
        crowd("64 beside 1,436 who come back at once, whatever they are told", "IMPATIENT");
        noted("and p99 of those 64", of("IMPATIENT.crowd.patient.p99") / of("IMPATIENT.before.p99"), "times");
        noted(
                "the machine: transfers a second of two-phase commit by hand, 64 callers",
                of("In-one-process.two-phase-commit-by-hand.64.rate"),
                "");
        return "Throughput, latency and processor time of transfers and commits: warm, with both compilers, unless a row says otherwise.\n"
                + "Starts, memory and crowds: with the first compiler alone, as unpack --demo lays a node out.\n\n"
                + "| | goal | now | |\n|---|---|---|---|\n" + String.join("\n", rows) + "\n" + notWarm();
    }

    private String notWarm() {
        return figures.keySet().stream()
                .filter(name -> name.startsWith(WarmUp.NOT_WARM))
                .map(name -> "\nNot warm, its compilers took " + Math.round(100 * of(name)) + " %: "
                        + name.substring(WarmUp.NOT_WARM.length()).replace('-', ' ') + "\n")
                .collect(Collectors.joining());
    }

    /** Adds the rows of an overload scenario, compared with 64 concurrent commits just before and after it. */
    private void crowd(String who, String kind) {
        String before = kind + ".before";
        String meanwhile = kind + ".crowd";
        atMost(
                who + ": p99 of all who are admitted, in that of 64",
                5,
                of(meanwhile + ".p99") / of(before + ".p99"),
                "times");
        noted(
                "and what arrives, in what was served before",
                of(meanwhile + ".offered.rate") / of(before + ".rate"),
                "times");
        noted(
                "and what is served, beside before and after",
                2 * of(meanwhile + ".rate") / (of(before + ".rate") + of(kind + ".later.rate")),
                "");
        atMost("and failures other than 503 overloaded", 0, of(meanwhile + ".failed"), "");
        atLeast(
                "and commits a second of 64 in the five seconds after, beside before",
                0.9,
                of(kind + ".after.rate") / of(before + ".rate"),
                "");
        atMost(
                "and memory of that node's process, in that before",
                1.2,
                of(meanwhile + ".resident") / of(before + ".resident"),
                "times");
    }

    private void services() {
        atLeast("two services, 64 callers: transfers a second, beside without atomicity", 0.5, with(64, "share"), "");
        noted("the same, 16 callers", with(16, "share"), "");
        noted("the same, one caller", with(1, "share"), "");
        atMost(
                "two services, one caller: p50 more than without (2 ms, or twice)",
                Math.max(2, without(1, "p50")),
                with(1, "p50") - without(1, "p50"),
                "ms");
        noted(
                "the same for a caller who returns at the decision",
                of("Two-services.one-coordinator,-until-the-decision.1.p50") - without(1, "p50"),
                "ms");
        atMost(
                "two services, 64 callers: processor time of services and coordinator, in that without",
                2,
                with(64, "cpu") / without(64, "cpu"),
                "times");
        atLeast(
                "in one process, 64 callers, three coordinators: transfers a second, beside the better of Narayana and Atomikos",
                1,
                inOneProcess("Concordat,-three-coordinators")
                        / Math.max(inOneProcess("Narayana"), inOneProcess("Atomikos")),
                "");
        atMost("phase one of a branch with one statement: round trips", 2, of("branch.round.trips"), "");
        atMost("a killed bank is back, while 16 clients go on", 6, of("bank.back.millis") / MILLIS, "s");
    }

    private void nodes() {
        atLeast("one node: commits a second", 15_000, of("node.rate"), "");
        atMost("one node: processor time of a commit", 100, of("node.micros"), "us");
        atLeast("three nodes, asked at the leader: commits a second", 9_000, of("cluster.leader.rate"), "");
        atLeast("three nodes, asked at any, beside the leader", 0.9, of("cluster.any.share"), "");
        noted("with the first compiler alone, one node: commits a second", of("node.unpacked.rate"), "");
        noted("and processor time of a commit", of("node.unpacked.micros"), "us");
        noted("and three nodes, asked at the leader: commits a second", of("cluster.unpacked.rate"), "");
        atMost("start to ready: processor time", 5, of("start.cpu.millis") / MILLIS, "s");
        atMost("kill -9 with 100,000 undelivered transactions: ready", 10, of("restart.millis") / MILLIS, "s");
        atMost("kill -9 with a million of them: ready", 20, of("restart.million.millis") / MILLIS, "s");
        noted(
                "and from then until another participant has carried out a new commit",
                of("million.delivery.millis") / MILLIS,
                "s");
    }

    private void memory() {
        atMost("a finished transaction", 100, of("finished.bytes"), "bytes");
        atMost("an undelivered one", 1_024, of("undelivered.bytes"), "bytes");
        atMost("a million of them: -Xmx of a node that takes more", 1_536, of("million.heap.mebibytes"), "MiB");
        atMost("a commit beside them, in one beside 1,000", 1.2, of("million.cost"), "times");
        noted("longest stall of commits while their snapshot is written", of("million.stall.millis"), "ms");
        noted("commits a second of which a heap of 256 MiB has held an hour", of("hour.rate"), "");
        atMost("branches that are told twice in a drain", 0, of("drain.twice"), "");
    }

    private double inOneProcess(String subject) {
        return of("In-one-process." + subject + ".64.share");
    }

    private double with(int callers, String figure) {
        return of("Two-services.one-coordinator." + callers + "." + figure);
    }

    private double without(int callers, String figure) {
        return of("Two-services.not-atomic." + callers + "." + figure);
    }

    /** Returns the named result, or NaN if it was not measured. */
    private double of(String name) {
        return figures.getOrDefault(name, Double.NaN);
    }

    private void atLeast(String what, double goal, double now, String unit) {
        row(what, "at least", goal, now, unit, now >= goal);
    }

    private void atMost(String what, double goal, double now, String unit) {
        row(what, "at most", goal, now, unit, now <= goal);
    }

    private void noted(String what, double now, String unit) {
        rows.add("| " + what + " | | " + say(now, unit) + " | |");
    }

    private void row(String what, String bound, double goal, double now, String unit, boolean met) {
        String result = Double.isNaN(now) ? "not measured" : met ? "met" : "missed";
        rows.add("| " + what + " | " + bound + " " + say(goal, unit) + " | " + say(now, unit) + " | " + result + " |");
    }

    private static String say(double value, String unit) {
        String number = Double.isNaN(value) ? "" : String.format(Locale.ROOT, value < 20 ? "%.2f" : "%,.0f", value);
        return (number + " " + unit).strip();
    }
}
