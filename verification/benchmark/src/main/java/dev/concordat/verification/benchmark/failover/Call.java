package dev.concordat.verification.benchmark.failover;

import dev.concordat.protocol.TransactionId;

/**
 * One commit as seen by its client, including retries.
 *
 * @param client the client's index
 * @param transaction the transaction id
 * @param start the start time by the monotonic clock, in nanoseconds
 * @param end the end time by the same clock
 * @param committed whether the response was "committed"
 * @param detail the response, to diagnose other outcomes
 */
record Call(int client, TransactionId transaction, long start, long end, boolean committed, String detail) {

    long nanos() {
        return end - start;
    }
}
