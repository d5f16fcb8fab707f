package dev.concordat.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReachabilityRulesTest {

    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final Outage OUTAGE = new Outage(TransactionFixtures.START, "connection refused");

    private static Command report(@Nullable String outage) {
        return new Command.ReportReach(BANK, outage);
    }

    private static Command register(String instance) {
        return new Command.Register(BANK, instance, "http://localhost:1", Duration.ofSeconds(15));
    }

    @Test
    void anOutageIsKnownFromItsReportOn() {
        TestReplica replica = TestReplica.after(register("a"), report("connection refused"));

        assertThat(replica.state().directory().outageOf(BANK)).isEqualTo(OUTAGE);
        assertThat(replica.effects()).containsExactly(new Effect.ParticipantUnreachable(BANK, OUTAGE));
    }

    @Test
    void aRepeatedReportChangesNothing() {
        TestReplica replica =
                TestReplica.after(register("a"), report("connection refused")).advance(Duration.ofSeconds(1));

        replica.apply(report("no answer"));

        assertThat(replica.state().directory().outageOf(BANK)).isEqualTo(OUTAGE);
        assertThat(replica.effects()).isEmpty();
    }

    @Test
    void anOutageEndsWithTheFirstCallThatArrives() {
        TestReplica replica = TestReplica.after(register("a"), report("connection refused"), report(null));

        assertThat(replica.state().directory().outageOf(BANK)).isNull();
        assertThat(replica.effects()).containsExactly(new Effect.ParticipantReachable(BANK, OUTAGE));
    }

    @Test
    void reportsNoRecoveryWithoutAnOutage() {
        assertThat(TestReplica.after(report(null)).effects()).isEmpty();
    }

    @Test
    void newRegistrationEndsAnOutage() {
        TestReplica replica = TestReplica.after(register("a"), report("connection refused"), register("b"));

        assertThat(replica.state().directory().outageOf(BANK)).isNull();
        assertThat(replica.effects())
                .containsExactly(
                        new Effect.InstanceUp(BANK, "http://localhost:1"),
                        new Effect.ParticipantReachable(BANK, OUTAGE));
    }

    @Test
    void leaseRenewalDoesNotEndAnOutage() {
        TestReplica replica = TestReplica.after(register("a"), report("connection refused"), register("a"));

        assertThat(replica.state().directory().outageOf(BANK)).isEqualTo(OUTAGE);
    }

    @Test
    void deregistrationClearsAnOutage() {
        TestReplica replica =
                TestReplica.after(register("a"), report("connection refused"), new Command.Deregister(BANK, "a"));

        assertThat(replica.state().directory().outages()).isEmpty();
    }

    /**
     * A call to the participant may have been in flight when it was removed, and the outage would never be reported as
     * over.
     */
    @Test
    void deregisteredParticipantIsNotMarkedUnreachable() {
        TestReplica replica =
                TestReplica.after(register("a"), new Command.Deregister(BANK, "a"), report("connection refused"));

        assertThat(replica.state().directory().outages()).isEmpty();
        assertThat(replica.effects()).isEmpty();
    }

    @Test
    void truncatesALongError() {
        TestReplica replica = TestReplica.after(register("a"), report("x".repeat(10_000)));

        assertThat(replica.state().directory().outages().get(BANK))
                .isEqualTo(new Outage(TransactionFixtures.START, "x".repeat(DeliveryRecord.MAX_ERROR_LENGTH)));
    }
}
