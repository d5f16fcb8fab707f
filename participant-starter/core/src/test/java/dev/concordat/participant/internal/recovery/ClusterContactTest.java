package dev.concordat.participant.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ClusterContactTest {

    private Instant wall = Instant.ofEpochSecond(1_800_000_000L);
    private long now = Long.MAX_VALUE - 5; // A clock that wraps, as nanoTime may.
    private Runnable onRenewal = () -> {};
    private final ClusterContact contact =
            new ClusterContact(Duration.ofSeconds(30), () -> onRenewal.run(), () -> now, () -> wall);

    private void advance(long seconds) {
        now += Duration.ofSeconds(seconds).toNanos();
        wall = wall.plusSeconds(seconds);
    }

    @Test
    void admitsBranchesBeforeTheFirstContact() {
        assertThat(contact.refusal()).isNull();
    }

    @Test
    void rejectsATransactionThatTheCoordinatorsCouldNotAbort() {
        contact.onClusterTime(wall);
        advance(600);

        assertThat(contact.refusal(createdIn(300))).isNull();
        assertThat(contact.refusal(createdIn(301))).contains("Correct the clock");
    }

    @Test
    void readsTheClustersTimeAgainAfterTheMachineWasSuspended() {
        contact.onClusterTime(wall);
        registerWith(() -> contact.onClusterTime(wall));
        wall = wall.plusSeconds(7_200);

        assertThat(contact.refusal(createdIn(0))).isNull();
    }

    private TransactionId createdIn(long seconds) {
        return TransactionId.of(wall.plusSeconds(seconds).toEpochMilli(), new byte[TransactionId.RANDOM_BYTES]);
    }

    @Test
    void toleratesAShortOutage() {
        contact.onRegistered(Duration.ZERO);
        contact.onUnreachable();
        advance(30);
        contact.onUnreachable();

        assertThat(contact.refusal()).isNull();
    }

    @Test
    void longOutageRejectsBranchesUntilACoordinatorResponds() {
        contact.onUnreachable();
        advance(20);
        contact.onUnreachable();
        advance(11);
        assertThat(contact.refusal()).startsWith("no coordinator has accepted this instance's registration for 31 s");

        contact.onRegistered(Duration.ZERO);
        assertThat(contact.refusal()).isNull();
    }

    @Test
    void rejectsBranchesImmediatelyIfNoCoordinatorWasEverReached() {
        contact.onUndelivered("no connection");
        assertThat(contact.refusal()).contains("has not reached a coordinator since its start (no connection)");

        contact.onRegistered(Duration.ZERO);
        contact.onUndelivered("no connection");
        assertThat(contact.refusal()).isNull();
    }

    @Test
    void zeroLimitNeverRejectsBranchesForAnOutage() {
        ClusterContact longTimeout = new ClusterContact(Duration.ZERO, () -> {}, () -> now, () -> wall);
        longTimeout.onUndelivered("no connection");
        longTimeout.onUnreachable();
        advance(100_000);

        assertThat(longTimeout.refusal()).isNull();
    }

    @Test
    void restoredCoordinatorsBlockBranchesForTheReportedTime() {
        contact.onRegistered(Duration.ofMinutes(4));
        advance(239);
        assertThat(contact.refusal()).contains("restored from a backup").endsWith("for another 2 s");

        advance(1);
        assertThat(contact.refusal()).isNull();
    }

    @Test
    void branchesStayBlockedIfRestoredCoordinatorsGoSilent() {
        contact.onRegistered(Duration.ofMinutes(4));
        contact.onUnreachable();
        assertThat(contact.refusal()).contains("restored from a backup");

        advance(241);
        contact.onUnreachable();
        assertThat(contact.refusal()).isNull();
        advance(31);
        assertThat(contact.refusal()).startsWith("no coordinator");
    }

    @Test
    void transactionBegunBeforeTheReopeningStaysRejected() {
        TransactionId before = TransactionId.of(1_800_000_009_000L, new byte[TransactionId.RANDOM_BYTES]);
        TransactionId after = TransactionId.of(1_800_000_012_000L, new byte[TransactionId.RANDOM_BYTES]);
        contact.onRegistered(Duration.ofSeconds(10));
        advance(12);
        contact.onRegistered(Duration.ZERO);

        assertThat(contact.refusal(before)).contains("start a new transaction");
        assertThat(contact.refusal(after)).isNull();
    }

    @Test
    void silentCoordinatorsAreProbedBeforeABranchBegins() {
        registerWith(() -> contact.onRegistered(Duration.ofMinutes(4)));
        assertThat(contact.refusal()).isNull();

        contact.onUnreachable();

        assertThat(contact.refusal()).contains("restored from a backup");
    }

    /** A health check must not wait for unresponsive coordinators. */
    @Test
    void statusQueryUsesTheKnownStateWithoutProbing() {
        registerWith(() -> {
            throw new AssertionError("nobody is to be asked");
        });
        contact.onUnreachable();

        assertThat(contact.isOpen()).isTrue();
        advance(31);
        assertThat(contact.isOpen()).isFalse();
    }

    private void registerWith(Runnable renewal) {
        onRenewal = renewal;
        contact.onRegistered(Duration.ZERO);
    }
}
