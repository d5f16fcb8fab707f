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
 * Single figures by name, a line for each in a file: what one process has measured, for another that makes a table of it. Of a
 * name that comes twice the later one counts.
 */
public final class Figures {

    private final Path file;

    /** @param file its directory is made when there is something to write */
    public Figures(Path file) {
        this.file = file;
    }

    /** Adds a line. */
    public void note(String name, double value) {
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.writeString(file, name + "=" + value + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What is in the file; nothing if there is none. */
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
