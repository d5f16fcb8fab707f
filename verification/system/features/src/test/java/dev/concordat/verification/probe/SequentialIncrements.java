package dev.concordat.verification.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.GlobalTransactionAbortedException;
import org.springframework.web.client.RestClientException;

/** Checks that no update is lost in read-then-write transactions that run one after the other. Thread-safe. */
final class SequentialIncrements {

    private static final int PER_RUN = 10;

    private final ProbeTestBed bed;
    private int committed;

    SequentialIncrements(ProbeTestBed bed) {
        this.bed = bed;
    }

    /**
     * Runs a series of increments.
     *
     * @param faultFree whether all services stay up, so that every transaction must commit
     */
    synchronized void run(boolean faultFree) {
        for (int i = 0; i < PER_RUN; i++) {
            try {
                bed.increment();
                committed++;
            } catch (RestClientException | GlobalTransactionAbortedException e) {
                if (faultFree) {
                    throw e;
                }
            }
        }
    }

    /** Checks the counters. Call it only when nothing is prepared. */
    synchronized void verify() {
        assertThat(bed.counters())
                .as("counters after %d committed increments", committed)
                .allSatisfy((service, value) -> assertThat(value).isEqualTo(committed));
    }
}
