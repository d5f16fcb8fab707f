package dev.concordat.verification.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Samples the memory usage of a JVM that uses the serial collector. Each sample pauses the JVM for a full collection,
 * so take a profile separately from the benchmark that it explains. Not thread-safe.
 */
public final class MemoryProfile {

    private static final Pattern OLD = Pattern.compile("Tenured +total \\d+K, used (\\d+)K");
    private static final Pattern CLASS = Pattern.compile("(?m)^ *\\d+: +\\d+ +(\\d+) +(\\S+)");
    private static final double KIBI = 1_024;
    private static final int CLASSES = 8;

    private final ProcessHandle jvm;
    private final Map<String, Look> looks = new LinkedHashMap<>();

    /** Creates a profile without samples. */
    public MemoryProfile(ProcessHandle jvm) {
        this.jvm = jvm;
    }

    /**
     * One sample, with all sizes in MiB.
     *
     * @param resident the resident set size
     * @param old the used part of the old generation, including garbage
     * @param alive the size of the live objects, by class
     */
    private record Look(double resident, double old, Map<String, Double> alive) {

        double allAlive() {
            return alive.values().stream().mapToDouble(Double::doubleValue).sum();
        }

        double of(String type) {
            return alive.getOrDefault(type, 0.0);
        }
    }

    /** Returns the resident set size of a process in MiB, or NaN on systems other than Linux. */
    public static double resident(ProcessHandle process) {
        try (Stream<String> status = Files.lines(Path.of("/proc", Long.toString(process.pid()), "status"))) {
            return status.filter(line -> line.startsWith("VmRSS:"))
                            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                            .sum()
                    / KIBI;
        } catch (IOException notLinux) {
            return Double.NaN;
        }
    }

    /**
     * Takes a sample, which becomes a column of the table.
     *
     * @throws IllegalStateException if the JVM does not respond or uses another collector
     */
    public void look(String when) throws IOException, InterruptedException {
        double resident = resident(jvm);
        String heap = Jcmd.ask(jvm, List.of("GC.heap_info"));
        Matcher old = OLD.matcher(heap);
        if (!old.find()) {
            throw new IllegalStateException("not the heap of the serial collector: " + heap);
        }
        Map<String, Double> alive = CLASS.matcher(Jcmd.ask(jvm, List.of("GC.class_histogram")))
                .results()
                .collect(Collectors.toMap(
                        row -> row.group(2), row -> Long.parseLong(row.group(1)) / KIBI / KIBI, Double::sum));
        looks.put(when, new Look(resident, Long.parseLong(old.group(1)) / KIBI, alive));
    }

    /** Returns a Markdown table with the classes that have grown most since the first sample, which must exist. */
    public String markdown(String title) {
        return "### Memory: " + title + "\n\n| MiB | " + String.join(" | ", looks.keySet()) + " |\n|---|"
                + "---|".repeat(looks.size()) + "\n"
                + row("the process holds", Look::resident)
                + row("old objects, dead or alive", Look::old)
                + row("**alive** after a full collection", Look::allAlive)
                + looks.values().stream()
                        .flatMap(look -> look.alive().keySet().stream())
                        .distinct()
                        .sorted(Comparator.comparingDouble(this::growth).reversed())
                        .limit(CLASSES)
                        .map(type -> row("of that `" + type + "`", look -> look.of(type)))
                        .collect(Collectors.joining());
    }

    private double growth(String type) {
        return looks.values().stream().mapToDouble(look -> look.of(type)).max().orElseThrow()
                - looks.values().iterator().next().of(type);
    }

    private String row(String title, ToDoubleFunction<Look> figure) {
        return looks.values().stream()
                .map(look -> String.format(Locale.ROOT, "%.1f", figure.applyAsDouble(look)))
                .collect(Collectors.joining(" | ", "| " + title + " | ", " |\n"));
    }
}
