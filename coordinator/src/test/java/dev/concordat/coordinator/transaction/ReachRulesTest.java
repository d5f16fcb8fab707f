package dev.concordat.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReachRulesTest {

    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final Outage OUTAGE = new Outage(Given.START, "connection refused");

    private static Command report(@Nullable String outage) {
        return new Command.ReportReach(BANK, outage);
    }

    private static Command register(String instance) {
        return new Command.Register(BANK, instance, "http://localhost:1", Duration.ofSeconds(15));
    }

    @Test
    void anOutageIsKnownFromItsReportOn() {
        Machine machine = Machine.after(register("a"), report("connection refused"));

        assertThat(machine.state().directory().outageOf(BANK)).isEqualTo(OUTAGE);
        assertThat(machine.effects()).containsExactly(new Effect.OutOfReach(BANK, OUTAGE));
    }

    @Test
    void aRepeatedReportChangesNothing() {
        Machine machine =
                Machine.after(register("a"), report("connection refused")).wait(Duration.ofSeconds(1));

        machine.apply(report("no answer"));

        assertThat(machine.state().directory().outageOf(BANK)).isEqualTo(OUTAGE);
        assertThat(machine.effects()).isEmpty();
    }

    @Test
    void anOutageEndsWithTheFirstCallThatArrives() {
        Machine machine = Machine.after(register("a"), report("connection refused"), report(null));

        assertThat(machine.state().directory().outageOf(BANK)).isNull();
        assertThat(machine.effects()).containsExactly(new Effect.BackInReach(BANK, OUTAGE));
    }

    @Test
    void reportsNoRecoveryWithoutAnOutage() {
        assertThat(Machine.after(report(null)).effects()).isEmpty();
    }

    @Test
    void newRegistrationEndsAnOutage() {
        Machine machine = Machine.after(register("a"), report("connection refused"), register("b"));

        assertThat(machine.state().directory().outageOf(BANK)).isNull();
        assertThat(machine.effects())
                .containsExactly(new Effect.InstanceUp(BANK), new Effect.BackInReach(BANK, OUTAGE));
    }

    @Test
    void leaseRenewalDoesNotEndAnOutage() {
        Machine machine = Machine.after(register("a"), report("connection refused"), register("a"));

        assertThat(machine.state().directory().outageOf(BANK)).isEqualTo(OUTAGE);
    }

    @Test
    void deregistrationClearsAnOutage() {
        Machine machine = Machine.after(register("a"), report("connection refused"), new Command.Deregister(BANK, "a"));

        assertThat(machine.state().directory().outages()).isEmpty();
    }

    /**
     * A call to the participant may have been in flight when it was removed, and the outage would never be reported as
     * over.
     */
    @Test
    void deregisteredParticipantIsNotMarkedUnreachable() {
        Machine machine = Machine.after(register("a"), new Command.Deregister(BANK, "a"), report("connection refused"));

        assertThat(machine.state().directory().outages()).isEmpty();
        assertThat(machine.effects()).isEmpty();
    }

    @Test
    void truncatesALongError() {
        Machine machine = Machine.after(register("a"), report("x".repeat(10_000)));

        assertThat(machine.state().directory().outages().get(BANK))
                .isEqualTo(new Outage(Given.START, "x".repeat(DeliveryRecord.MAX_ERROR_LENGTH)));
    }
}
