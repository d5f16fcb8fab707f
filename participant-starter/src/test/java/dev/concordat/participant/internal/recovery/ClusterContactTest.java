package dev.concordat.participant.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ClusterContactTest {

    private Instant wall = Instant.ofEpochSecond(1_800_000_000L);
    private long now = Long.MAX_VALUE - 5; // A clock that wraps, as nanoTime may.
    private final ClusterContact contact = new ClusterContact(Duration.ofSeconds(30), () -> now, () -> wall);

    private void pass(long seconds) {
        now += Duration.ofSeconds(seconds).toNanos();
        wall = wall.plusSeconds(seconds);
    }

    @Test
    void admitsBranchesBeforeTheFirstContact() {
        assertThat(contact.refusal()).isNull();
    }

    @Test
    void toleratesAShortOutage() {
        contact.answered(Duration.ZERO);
        contact.silent();
        pass(30);
        contact.silent();

        assertThat(contact.refusal()).isNull();
    }

    @Test
    void longOutageRejectsBranchesUntilACoordinatorResponds() {
        contact.silent();
        pass(20);
        contact.silent();
        pass(11);
        assertThat(contact.refusal()).startsWith("no coordinator has accepted this instance's registration for 31 s");

        contact.answered(Duration.ZERO);
        assertThat(contact.refusal()).isNull();
    }

    @Test
    void zeroLimitNeverRejectsBranchesForAnOutage() {
        ClusterContact patient = new ClusterContact(Duration.ZERO, () -> now, () -> wall);
        patient.silent();
        pass(100_000);

        assertThat(patient.refusal()).isNull();
    }

    @Test
    void restoredCoordinatorsBlockBranchesForTheReportedTime() {
        contact.answered(Duration.ofMinutes(4));
        pass(239);
        assertThat(contact.refusal()).contains("restored from a backup").endsWith("for another 2 s");

        pass(1);
        assertThat(contact.refusal()).isNull();
    }

    @Test
    void branchesStayBlockedIfRestoredCoordinatorsGoSilent() {
        contact.answered(Duration.ofMinutes(4));
        contact.silent();
        assertThat(contact.refusal()).contains("restored from a backup");

        pass(241);
        contact.silent();
        assertThat(contact.refusal()).isNull();
        pass(31);
        assertThat(contact.refusal()).startsWith("no coordinator");
    }

    @Test
    void transactionBegunBeforeTheReopeningStaysRejected() {
        TransactionId before = TransactionId.of(1_800_000_009_000L, new byte[TransactionId.RANDOM_BYTES]);
        TransactionId after = TransactionId.of(1_800_000_012_000L, new byte[TransactionId.RANDOM_BYTES]);
        contact.answered(Duration.ofSeconds(10));
        pass(12);
        contact.answered(Duration.ZERO);

        assertThat(contact.refusal(before)).contains("start a new transaction");
        assertThat(contact.refusal(after)).isNull();
    }

    @Test
    void silentCoordinatorsAreProbedBeforeABranchBegins() {
        contact.lookBy(() -> contact.answered(Duration.ofMinutes(4)));
        assertThat(contact.refusal()).isNull();

        contact.silent();

        assertThat(contact.refusal()).contains("restored from a backup");
    }

    /** A health check must not wait for unresponsive coordinators. */
    @Test
    void statusQueryUsesTheKnownStateWithoutProbing() {
        contact.lookBy(() -> {
            throw new AssertionError("nobody is to be asked");
        });
        contact.silent();

        assertThat(contact.isOpen()).isTrue();
        pass(31);
        assertThat(contact.isOpen()).isFalse();
    }
}
