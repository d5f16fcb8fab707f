package dev.concordat.verification.chaos.run;

import dev.concordat.verification.chaos.host.Tools;
import dev.concordat.verification.chaos.oracle.History;
import dev.concordat.verification.chaos.process.TestBed;
import dev.concordat.verification.support.Nginx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The entry point of a chaos run. It exits with 0 if nothing was violated, 1 after a violation, and 2 if the run could
 * not start. Each run has a directory with its schedule, its history as JSON lines, the logs of all processes and the
 * summary.
 */
public final class Chaos {

    private static final long SEED_LIMIT = 1_000_000_000;

    private Chaos() {}

    public static void main(String[] arguments) throws IOException {
        Settings settings;
        try {
            settings = Settings.of(
                    System.getProperties(), ThreadLocalRandom.current().nextLong(SEED_LIMIT));
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
            return;
        }
        List<String> missing = new ArrayList<>(Tools.missing());
        if (!Nginx.isInstalled()) {
            missing.add("nginx is not installed: apt-get install nginx");
        }
        if (!missing.isEmpty()) {
            missing.forEach(System.err::println);
            System.exit(2);
        }
        System.exit(run(settings) ? 0 : 1);
    }

    private static boolean run(Settings settings) throws IOException {
        Path outputDirectory = Files.createDirectories(settings.target());
        System.out.print(settings.schedule().describe());
        Files.writeString(
                outputDirectory.resolve("schedule.txt"), settings.schedule().describe());
        Path logs = outputDirectory.resolve("logs");
        OldLogs.discard(logs);
        try (TestBed testBed = TestBed.create(settings.repository(), logs, settings.earlyPrepare());
                History history = new History(outputDirectory.resolve("events.jsonl"))) {
            ChaosRun chaosRun = new ChaosRun(settings, testBed, history);
            Summary summary = chaosRun.run();
            chaosRun.writeHistories(outputDirectory);
            summary.write(outputDirectory);
            System.out.print(summary.text());
            System.out.println("evidence: " + outputDirectory);
            return summary.isClean();
        }
    }
}
