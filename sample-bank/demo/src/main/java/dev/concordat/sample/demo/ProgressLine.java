package dev.concordat.sample.demo;

import dev.concordat.sample.driver.ReplyCount;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Displays the clients' progress. It refreshes frequently on a terminal and rarely on other outputs. */
final class ProgressLine {

    private static final int WIDTH = 24;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("progress").factory());
    private final Terminal terminal;
    private final ReplyCount counts;
    private final int total;

    ProgressLine(Terminal terminal, ReplyCount counts, int total) {
        this.terminal = terminal;
        this.counts = counts;
        this.total = total;
    }

    void start() {
        long period = terminal.isInteractive() ? 200 : 3000;
        var unused = timer.scheduleAtFixedRate(this::show, period, period, TimeUnit.MILLISECONDS);
    }

    /** Displays the final state and stops refreshing. */
    void stop() {
        timer.shutdownNow();
        show();
    }

    private void show() {
        long settled = counts.settled();
        int filled = (int) (settled * WIDTH / Math.max(1, total));
        terminal.progress("%s%s %5d/%d   acknowledged %d   refused %d   aborted %d   retried %d"
                .formatted(
                        "█".repeat(filled),
                        terminal.dim("░".repeat(WIDTH - filled)),
                        settled,
                        total,
                        counts.done(),
                        counts.refused(),
                        counts.aborted(),
                        counts.retries()));
    }
}
