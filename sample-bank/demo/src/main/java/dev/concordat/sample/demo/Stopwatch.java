package dev.concordat.sample.demo;

import java.util.Locale;

/** Measures lap times. Not thread-safe. */
final class Stopwatch {

    private long start = System.nanoTime();

    /** Returns the formatted time since the last lap and starts the next lap. */
    String lap() {
        String text = String.format(Locale.ROOT, "%.1f s", (System.nanoTime() - start) / 1e9);
        start = System.nanoTime();
        return text;
    }
}
