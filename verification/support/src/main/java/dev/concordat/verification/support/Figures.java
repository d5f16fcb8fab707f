package dev.concordat.verification.support;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * A file of named benchmark results, one per line. One process writes its measurements, and another turns them into a
 * table. If a name occurs twice, the later value wins.
 */
public final class Figures {

    private final Path file;

    /** Uses the given file, whose directory is created on the first write. */
    public Figures(Path file) {
        this.file = file;
    }

    /** Appends a result. */
    public void note(String name, double value) {
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.writeString(file, name + "=" + value + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all results, or an empty map if the file does not exist. */
    public Map<String, Double> read() {
        Map<String, Double> figures = new TreeMap<>();
        if (Files.exists(file)) {
            Properties lines = new Properties();
            try (Reader from = Files.newBufferedReader(file)) {
                lines.load(from);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            lines.forEach((name, value) -> figures.put(name.toString(), Double.valueOf(value.toString())));
        }
        return figures;
    }
}
