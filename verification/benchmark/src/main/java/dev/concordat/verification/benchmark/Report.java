package dev.concordat.verification.benchmark;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Prints results and writes them to a Markdown file in {@link Settings#TARGET}. */
public final class Report {

    private static final PrintStream OUT = System.out;

    private final Path file;
    private final StringBuilder text = new StringBuilder();

    /** Starts the report with a description of the machine, replacing an earlier one of the same name. */
    public Report(String name) {
        this.file = Settings.TARGET.resolve(name + ".md");
        add("%d processors, %s %s, Java %s%n"
                .formatted(
                        Runtime.getRuntime().availableProcessors(),
                        System.getProperty("os.name"),
                        System.getProperty("os.version"),
                        Runtime.version()));
    }

    /** Appends a line or a table. */
    public void add(String markdown) {
        OUT.println(markdown);
        text.append(markdown).append('\n');
        try {
            Files.createDirectories(Settings.TARGET);
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
