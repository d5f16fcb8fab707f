package dev.concordat.coordinator.dispatch;

import static dev.concordat.coordinator.dispatch.FakeCore.at;
import static dev.concordat.coordinator.dispatch.FakeCore.prepared;
import static dev.concordat.coordinator.transaction.Deliveries.outstandingIn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.runtime.AdmissionLimiter;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.runtime.CircuitState;
import dev.concordat.coordinator.runtime.CompletionWatch;
import dev.concordat.coordinator.runtime.DeliveryWatch;
import dev.concordat.coordinator.runtime.PendingAcknowledgements;
import dev.concordat.coordinator.runtime.RoundResult;
import dev.concordat.coordinator.runtime.VotingRound;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the wiring of delivery and voting. */
@Timeout(60)
class DispatchConfigurationTest {

    private final DispatchConfiguration configuration = new DispatchConfiguration();
    private final FakeCore core = new FakeCore();
    private final ScriptedGateway gateway = new ScriptedGateway();
    private final InstantSource clock = InstantSource.system();
    private final CircuitBreakers circuitBreakers = configuration.participantCircuits(DispatchSettings.DEFAULT, clock);

    DispatchConfigurationTest() {
        core.register("bank-a", "1", "http://localhost:1");
    }

    @Test
    void aDecisionIsDeliveredOnceThisNodeLeads() {
        AppliedFeed feed = new AppliedFeed();
        Dispatcher dispatcher = configuration.dispatcher(
                gateway,
                core,
                new PendingAcknowledgements(),
                circuitBreakers,
                DispatchSettings.DEFAULT,
                clock,
                new CompletionWatch(core, () -> false),
                new DeliveryWatch(new AdmissionLimiter()),
                configuration.delayedDeliveries(),
                feed);
        try (dispatcher) {
            core.commit(prepared("1", "bank-a"));
            feed.onApplied(1, List.of(), core.applied());
            feed.onLeaderReady(1);

            await().atMost(Duration.ofSeconds(30))
                    .until(() -> outstandingIn(core.applied()).isEmpty());
        }
        assertThat(gateway.sent).extracting(ParticipantCall::verb).containsExactly(Verb.COMMIT);
        assertThat(circuitBreakers.stateOf(new ParticipantName("bank-a"))).isEqualTo(CircuitState.CLOSED);
    }

    @Test
    void votingRoundCallsTheRegisteredInstances() {
        gateway.scripts.put("http://localhost:1", ScriptedGateway.returning("prepared"));
        VotingRound round = configuration.votingRound(core, gateway, circuitBreakers, DispatchSettings.DEFAULT, clock);
        TransactionId id = core.id();
        core.apply(new Command.Begin(id, null, Duration.ofMinutes(1), null));
        core.apply(new Command.Enlist(id, at("1", "bank-a", null, null), null));

        RoundResult result = round.requestVotes(
                id,
                Objects.requireNonNull(core.applied().table().find(id))
                        .branches()
                        .all(),
                Duration.ofSeconds(30),
                null);

        assertThat(result).isInstanceOf(RoundResult.Unanimous.class);
    }
}
