package dev.concordat.verification.support;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Shows where a JVM has spent its CPU time. */
public final class Profile {

    private Profile() {}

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
}
