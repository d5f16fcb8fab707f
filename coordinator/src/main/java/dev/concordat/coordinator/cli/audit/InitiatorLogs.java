package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the branch lists that initiators log before a commit that leaves branches out. */
final class InitiatorLogs {

    private static final String MARKER = "left out of the commit, transaction=";
    private static final Pattern LINE = Pattern.compile(MARKER + "([0-7][0-9A-HJKMNP-TV-Z]{25}), listed=\\[([^\\]]*)]");

    private InitiatorLogs() {}

    /** Returns the listed branch ids by transaction. The files may be plain text or JSON lines. */
    static Map<TransactionId, Set<String>> read(List<String> files) {
        Map<TransactionId, Set<String>> listed = new HashMap<>();
        for (String file : files) {
            // The wanted lines are ASCII, and this charset accepts any byte in the others.
            try (Stream<String> lines = Files.lines(Path.of(file), StandardCharsets.ISO_8859_1)) {
                lines.forEach(line -> add(file, line, listed));
            } catch (IOException | UncheckedIOException | InvalidPathException e) {
                throw new ClientFailure(
                        "--log=" + file + " cannot be read (" + e + ")", "Name a log file of an initiator");
            }
        }
        return listed;
    }

    private static void add(String file, String line, Map<TransactionId, Set<String>> listed) {
        if (line.indexOf(0) >= 0) {
            throw new ClientFailure(
                    "--log=" + file + " is not plain text",
                    "Decompress it, or extract its 'left out' lines with grep -a");
        }
        if (!line.contains(MARKER)) {
            return;
        }
        Matcher matcher = LINE.matcher(line);
        if (!matcher.find()) {
            throw new ClientFailure(
                    "--log=" + file + " has a truncated 'left out' line", "Export the log with complete lines");
        }
        listed.put(
                new TransactionId(matcher.group(1)),
                Set.copyOf(List.of(matcher.group(2).split(", ", -1))));
    }
}
