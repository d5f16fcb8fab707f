package dev.concordat.verification.support;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import jdk.jfr.consumer.RecordedEvent;

/**
 * Profiles the CPU time of several JVMs under load, by {@link Layer}. Their flight recorders sample by thread CPU time,
 * including kernel time (JEP 509: Java 25 on Linux; elsewhere all time is reported as "not sampled"). Sampling slows
 * the JVMs down, so take a profile after the benchmark that it explains.
 */
public final class Profile {

    private static final String SAMPLE = "jdk.CPUTimeSample";
    private static final List<String> SETTINGS =
            List.of("+" + SAMPLE + "#enabled=true", "+" + SAMPLE + "#stackTrace=true", "+" + SAMPLE + "#throttle=10ms");

    private Profile() {}

    /** The load to profile. */
    @FunctionalInterface
    public interface Load {
        /** Runs the load and returns the number of operations. */
        double run() throws InterruptedException;
    }

    /** The totals of one JVM for all operations, with times in microseconds. */
    private record Column(CpuUsage usage, Map<Layer, Double> layers) {

        double notSampled() {
            return micros(usage.cpu().minus(usage.jitTime()).minus(usage.gcTime()))
                    - layers.values().stream().mapToDouble(Double::doubleValue).sum();
        }
    }

    /**
     * Runs the load twice and profiles the second run. The first run warms up the recorders.
     *
     * @param jvms the JVMs, by column heading
     * @return a Markdown table of microseconds per operation
     */
    public static String of(String title, Map<String, ProcessHandle> jvms, Load load)
            throws IOException, InterruptedException {
        List<FlightRecording> recordings = new ArrayList<>();
        for (ProcessHandle jvm : jvms.values()) {
            recordings.add(FlightRecording.start(jvm, SETTINGS));
        }
        load.run();
        List<CpuUsage> before = WarmUp.usages(jvms.values());
        Instant from = Instant.now();
        double operations = load.run();
        Instant to = Instant.now();
        List<CpuUsage> after = WarmUp.usages(jvms.values());
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < jvms.size(); i++) {
            columns.add(new Column(
                    after.get(i).since(before.get(i)), layers(recordings.get(i).stop(), from, to)));
        }
        return "### Profile: " + title + "\n\n| us for one | " + String.join(" | ", jvms.keySet()) + " |\n|---|"
                + "---|".repeat(jvms.size()) + "\n" + rows(columns, operations);
    }

    /**
     * Breaks down a JVM's CPU time since startup by thread. It does not use the flight recorder, because recording from
     * startup would disable the AOT cache.
     *
     * @return a Markdown table
     */
    public static String ofStartup(String title, CpuUsage usage) {
        Map<String, Duration> rows = new LinkedHashMap<>();
        Predicate<String> main = name -> name.equals("java");
        rows.put("main thread: Spring, Tomcat, opening the log or the database", usage.cpuOf(main));
        // Ratis thread names start with the node id, and Linux truncates the rest.
        rows.put("threads of Ratis: reading and applying the log", usage.cpuOf(name -> name.matches("n\\d+[-@].*")));
        rows.put("compilers", usage.jitTime());
        rows.put("collector", usage.gcTime());
        rows.put("others, and those that have ended", rows.values().stream().reduce(usage.cpu(), Duration::minus));
        rows.put("**all**", usage.cpu());
        rows.put("besides, the main thread has waited for a processor", usage.queuedOf(main));
        return rows.entrySet().stream()
                .filter(row -> !row.getValue().isZero())
                .map(row -> String.format(
                        Locale.ROOT,
                        "| %s | %,d |%n",
                        row.getKey(),
                        row.getValue().toMillis()))
                .collect(Collectors.joining(
                        "", "### Profile: " + title + "\n\n| | ms of processor time |\n|---|---|\n", ""));
    }

    private static Map<Layer, Double> layers(List<RecordedEvent> events, Instant from, Instant to) {
        Map<Layer, Double> layers = new EnumMap<>(Layer.class);
        events.stream()
                .filter(event -> event.getEventType().getName().equals(SAMPLE) && event.getStackTrace() != null)
                .filter(sample -> sample.getStartTime().isAfter(from)
                        && sample.getStartTime().isBefore(to))
                .forEach(sample ->
                        layers.merge(layer(sample), micros(sample.getDuration("samplingPeriod")), Double::sum));
        return layers;
    }

    private static Layer layer(RecordedEvent sample) {
        return Layer.of(sample.getStackTrace().getFrames().stream()
                .map(frame -> frame.getMethod().getType().getName()));
    }

    private static String rows(List<Column> columns, double operations) {
        StringBuilder rows = new StringBuilder();
        for (Layer layer : Layer.values()) {
            if (columns.stream().anyMatch(column -> column.layers().containsKey(layer))) {
                rows.append(
                        row(layer.title(), columns, column -> column.layers().getOrDefault(layer, 0.0) / operations));
            }
        }
        return rows
                + row("compilers", columns, column -> micros(column.usage().jitTime()) / operations)
                + row("collector", columns, column -> micros(column.usage().gcTime()) / operations)
                + row("not sampled: parking, the recorder", columns, column -> column.notSampled() / operations)
                + row("**all**", columns, column -> micros(column.usage().cpu()) / operations)
                + row(
                        "times that a lasting thread waits",
                        columns,
                        column -> column.usage().waits() / operations);
    }

    private static String row(String title, List<Column> columns, ToDoubleFunction<Column> metric) {
        return columns.stream()
                .mapToDouble(metric)
                .mapToObj(value -> String.format(Locale.ROOT, value > 0 && value < 10 ? "%.1f" : "%,.0f", value))
                .collect(Collectors.joining(" | ", "| " + title + " | ", " |\n"));
    }

    private static double micros(Duration time) {
        return time.toNanos() / 1e3;
    }
}
