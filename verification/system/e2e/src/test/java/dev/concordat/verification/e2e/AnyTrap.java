package dev.concordat.verification.e2e;

import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.Optional;

/** A group of traps on alternative routes, of which a request takes only one. */
record AnyTrap(List<Trap> traps) {

    /** Waits until one trap has caught an exchange, and returns the transaction id in its path. */
    String awaitTransaction() {
        return await().atMost(Sample.LIMIT)
                .until(
                        () -> traps.stream()
                                .flatMap(trap -> trap.caught().stream())
                                .findFirst(),
                        Optional::isPresent)
                .map(path -> path.replaceAll(".*/transactions/([^/]+)/.*", "$1"))
                .orElseThrow();
    }

    /** Releases the held exchange and disarms the other traps. */
    void release() {
        traps.stream().filter(trap -> trap.caught().isPresent()).forEach(Trap::release);
        traps.forEach(Trap::disarm);
    }

    /** Breaks the held connection and disarms the other traps. */
    void disconnect() {
        traps.stream().filter(trap -> trap.caught().isPresent()).forEach(Trap::disconnect);
        traps.forEach(Trap::disarm);
    }
}
