package dev.concordat.verification.benchmark.app;

import java.util.List;

/**
 * The measurements of one slice of load, with latencies in milliseconds.
 *
 * @param measured the New-Orders or the transfers
 * @param lastCalls the latencies of the last calls of the transfers
 */
public record Result(double seconds, Outcomes measured, Outcomes payments, List<Double> lastCalls) {

    /**
     * How the transactions of one kind ended.
     *
     * @param latencies those of the committed ones
     * @param rolledBack the number that the application rolled back on purpose
     */
    public record Outcomes(List<Double> latencies, int rolledBack, int failed) {

        public int committed() {
            return latencies.size();
        }
    }

    public double perSecond() {
        return measured.committed() / seconds;
    }

    public int failed() {
        return measured.failed() + payments.failed();
    }
}
