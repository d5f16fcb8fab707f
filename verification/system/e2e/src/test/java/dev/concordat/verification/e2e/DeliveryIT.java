package dev.concordat.verification.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SampleExtension.class)
class DeliveryIT {

    @Test
    void banksRejectWorkThatArrivesAfterTheAbort(Sample sample) {
        long before = sample.ledgers().balance(0, 41);
        RawInitiator initiator = new RawInitiator(sample);
        assertThat(initiator.abortAt(0).status()).isEqualTo(200);
        sample.assertOutcome(initiator.transaction(), "aborted");

        assertThat(initiator.debitAtBankA(41, "10.00").status()).isGreaterThanOrEqualTo(400);
        assertThat(initiator.creditAtBankB(41, "10.00").status()).isGreaterThanOrEqualTo(400);

        assertThat(initiator.commitAt(1).slug()).isEqualTo("transaction-aborted");
        sample.assertSettled();
        assertThat(sample.ledgers().balance(0, 41)).isEqualTo(before);
    }

    @Test
    void commitRepeatedOnAnotherNodeReturnsTheSameDecision(Sample sample) {
        long before = sample.ledgers().balance(0, 42);
        RawInitiator initiator = new RawInitiator(sample);
        assertThat(initiator.debitAtBankA(42, "10.00").status()).isEqualTo(204);
        assertThat(initiator.creditAtBankB(42, "10.00").status()).isEqualTo(204);

        var first = initiator.commitAt(0);
        var second = initiator.commitAt(1);
        var third = initiator.commitAt(2);

        assertThat(first.status()).isEqualTo(200);
        assertThat(first.json().path("decision").asString()).isEqualTo("commit");
        assertThat(second.status()).isEqualTo(200);
        assertThat(second.json().path("decidedAt")).isEqualTo(first.json().path("decidedAt"));
        assertThat(third.json().path("decidedAt")).isEqualTo(first.json().path("decidedAt"));
        assertThat(initiator.abortAt(1).slug()).isEqualTo("transaction-committed");
        sample.assertSettled();
        assertThat(sample.ledgers().balance(0, 42)).isEqualTo(before - 1000);
    }

    @Test
    void duplicateAndLateOrdersChangeNothing(Sample sample) {
        long before = sample.ledgers().balance(1, 43);
        RawInitiator initiator = new RawInitiator(sample);
        initiator.debitAtBankA(43, "10.00");
        initiator.creditAtBankB(43, "10.00");
        assertThat(initiator.commitAt(0).status()).isEqualTo(200);
        sample.assertOutcome(initiator.transaction(), "committed");

        assertThat(initiator.orderBankB("commit")).isEqualTo("done");
        assertThat(initiator.orderBankB("commit")).isEqualTo("done");
        assertThat(initiator.orderBankB("abort")).isNotEqualTo("done");
        assertThat(initiator.creditAtBankB(43, "10.00").status()).isGreaterThanOrEqualTo(400);

        sample.assertSettled();
        assertThat(sample.ledgers().balance(1, 43)).isEqualTo(before + 1000);
    }

    @Test
    void bankRemembersAbortAndAcknowledgesRepeatedAbort(Sample sample) {
        long before = sample.ledgers().balance(1, 44);
        RawInitiator initiator = new RawInitiator(sample);
        assertThat(initiator.creditAtBankB(44, "10.00").status()).isEqualTo(204);
        assertThat(initiator.abortAt(2).status()).isEqualTo(200);
        sample.assertOutcome(initiator.transaction(), "aborted");

        assertThat(initiator.orderBankB("abort")).isEqualTo("done");
        assertThat(initiator.orderBankB("prepare")).isEqualTo("refused");
        assertThat(initiator.orderBankB("commit")).isEqualTo("hazard");

        sample.assertSettled();
        assertThat(sample.ledgers().balance(1, 44)).isEqualTo(before);
    }

    /** Such a lease outlives a killed process that received callbacks, whose successor polls at the same address. */
    @Test
    void leaseWithAnUnservedCallbackUrlDoesNotKeepBranchesPrepared(Sample sample)
            throws IOException, InterruptedException {
        Http http = new Http(Sample.LIMIT);
        URI lease = sample.coordinator(0, "/v1/participants/bank-a/instances/predecessor");
        String terms = "{\"url\":\"%s/concordat\",\"ttl\":\"PT5M\"}"
                .formatted(sample.stack().bankA().url());
        long before = sample.ledgers().balance(0, 45);
        assertThat(http.sendJson("PUT", lease, terms).statusCode()).isEqualTo(200);
        try {
            // The instances take turns, so one of two orders goes to the callback URL first.
            for (int i = 0; i < 2; i++) {
                RawInitiator initiator = new RawInitiator(sample);
                assertThat(initiator.debitAtBankA(45, "10.00").status()).isEqualTo(204);
                assertThat(initiator.creditAtBankB(45, "10.00").status()).isEqualTo(204);
                assertThat(initiator.commitAt(0).status()).isEqualTo(200);
                sample.assertOutcome(initiator.transaction(), "committed");
            }
        } finally {
            http.send("DELETE", lease);
        }

        sample.assertSettled();
        assertThat(sample.ledgers().balance(0, 45)).isEqualTo(before - 2000);
    }
}
