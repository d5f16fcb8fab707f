package dev.concordat.verification.chaos.campaign;

import dev.concordat.verification.chaos.oracle.History;
import java.io.PrintStream;
import java.util.Map;

/** Logs the progress of a run to the terminal and the history, with the elapsed seconds. Thread-safe. */
final class Diary {

    private final PrintStream out;
    private final History history;

    Diary(PrintStream out, History history) {
        this.out = out;
        this.history = history;
    }

    void say(String text) {
        history.note("diary", Map.of("text", text));
        out.printf("%7.1f  %s%n", history.now() / 1e9, text);
        out.flush();
    }
}
