package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerContactsTest {

    private final PeerContacts contacts = new PeerContacts();

    @Test
    void nodeIsDownAfterThreeSecondsOfFailuresUntilItResponds() {
        contacts.recordResponse("n2", 1_000);
        contacts.recordFailure("n2", 2_000);
        contacts.recordFailure("n2", 3_000);

        assertThat(contacts.silence("n2", 3_999)).isEmpty();
        assertThat(contacts.silence("n2", 4_000)).hasValue(Duration.ofSeconds(3));

        contacts.recordResponse("n2", 5_000);
        assertThat(contacts.silence("n2", 5_000)).isEmpty();
    }

    @Test
    void uptimeCountsFromTheFirstResponseAfterAFailure() {
        assertThat(contacts.uptime("n2", 1_000)).isZero();
        contacts.recordResponse("n2", 1_000);
        contacts.recordResponse("n2", 2_000);
        assertThat(contacts.uptime("n2", 3_000)).hasSeconds(2);

        contacts.recordFailure("n2", 3_000);
        assertThat(contacts.uptime("n2", 4_000)).isZero();

        contacts.recordResponse("n2", 4_000);
        assertThat(contacts.uptime("n2", 5_000)).hasSeconds(1);
    }

    @Test
    void nodeThatHasNeverRespondedIsDownAfterOneFailure() {
        assertThat(contacts.silence("n2", 1_000)).isEmpty();

        contacts.recordFailure("n2", 1_000);

        assertThat(contacts.silence("n2", 1_000)).hasValue(Duration.ZERO);
    }

    @Test
    void pauseOfThisNodeMarksNoOtherAsDown() {
        contacts.recordResponse("n2", 1_000);

        assertThat(contacts.silence("n2", 60_000)).isEmpty();
    }

    @Test
    void forgetsRemovedNodes() {
        contacts.recordFailure("n2", 1_000);

        contacts.retain(List.of("n1"));

        assertThat(contacts.silence("n2", 60_000)).isEmpty();
    }
}
