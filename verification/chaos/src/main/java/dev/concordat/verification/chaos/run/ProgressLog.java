package dev.concordat.verification.chaos.run;

import dev.concordat.verification.chaos.oracle.History;
import java.io.PrintStream;
import java.util.Map;

/** Logs the progress of a run to the terminal and the history, with the elapsed seconds. Thread-safe. */
final class ProgressLog {

    private final PrintStream out;
    private final History history;

    ProgressLog(PrintStream out, History history) {
        this.out = out;
        this.history = history;
    }

    void log(String text) {
        history.recordEvent("diary", Map.of("text", text));
        out.printf("%7.1f  %s%n", history.now() / 1e9, text);
        out.flush();
    }
}
