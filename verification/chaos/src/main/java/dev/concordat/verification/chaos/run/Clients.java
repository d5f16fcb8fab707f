package dev.concordat.verification.chaos.run;

import dev.concordat.verification.chaos.oracle.Availability;
import dev.concordat.verification.chaos.oracle.DirectLoad;
import dev.concordat.verification.chaos.oracle.TransferLoad;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs the transfer clients, the readers and the direct coordinator clients until they are stopped. */
final class Clients {

    private static final int TRANSFER_CLIENTS = 5;
    private static final int DIRECT_CLIENTS = 4;

    private final AtomicBoolean running = new AtomicBoolean(true);
    private final List<Thread> threads;
    private final CompletableFuture<Void> reads;
    private final List<Availability> availabilities;

    Clients(
            TransferLoad transfers,
            DirectLoad direct,
            TotalReaders readers,
            List<Availability> availabilities,
            long seed) {
        this.availabilities = List.copyOf(availabilities);
        availabilities.forEach(Availability::begin);
        this.reads = readers.start(running::get);
        this.threads = List.of(
                Thread.ofVirtual().start(() -> transfers.run(TRANSFER_CLIENTS, seed, running::get)),
                Thread.ofVirtual().start(() -> direct.run(DIRECT_CLIENTS, seed + TRANSFER_CLIENTS, running::get)));
    }

    /** Stops the clients and waits for their current requests to finish. */
    void stop() {
        running.set(false);
        availabilities.forEach(Availability::end);
        reads.join();
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
