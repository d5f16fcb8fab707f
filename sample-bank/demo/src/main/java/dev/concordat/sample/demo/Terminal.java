package dev.concordat.sample.demo;

import java.io.Console;
import java.io.PrintStream;
import java.util.Optional;

/**
 * Writes the demo's output: permanent lines, followed by one progress line that is updated in place on a terminal.
 * Thread-safe.
 */
final class Terminal {

    private static final String CLEAR_LINE = "\r\u001b[2K";

    private final PrintStream out;
    private final boolean interactive;
    private boolean progressVisible;

    Terminal(PrintStream out, boolean interactive) {
        this.out = out;
        this.interactive = interactive;
    }

    static Terminal ofThisProcess() {
        return new Terminal(
                System.out,
                Optional.ofNullable(System.console()).map(Console::isTerminal).orElse(false));
    }

    boolean isInteractive() {
        return interactive;
    }

    synchronized void line(String text) {
        endProgress();
        out.println(text.isEmpty() ? "" : "  " + text);
        out.flush();
    }

    synchronized void heading(String text) {
        line("");
        line(bold(text));
    }

    /** Replaces the progress line. If the output is not a terminal, prints an ordinary line instead. */
    synchronized void progress(String text) {
        if (interactive) {
            out.print(CLEAR_LINE + "  " + text);
            progressVisible = true;
        } else {
            out.println("  " + text);
        }
        out.flush();
    }

    String green(String text) {
        return style("32", text);
    }

    String red(String text) {
        return style("31", text);
    }

    String bold(String text) {
        return style("1", text);
    }

    String dim(String text) {
        return style("2", text);
    }

    private String style(String code, String text) {
        return interactive ? "\u001b[" + code + "m" + text + "\u001b[0m" : text;
    }

    private void endProgress() {
        if (progressVisible) {
            out.println();
            progressVisible = false;
        }
    }
}
