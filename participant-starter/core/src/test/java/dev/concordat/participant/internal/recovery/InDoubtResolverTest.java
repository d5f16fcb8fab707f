package dev.concordat.participant.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.resource.OrderResult;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.StubResource;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests which branches get an inquiry, and how the outcomes are executed. {@code RecoveryPlanTest} covers the sequence.
 */
class InDoubtResolverTest {

    private static final Duration GRACE = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final TransactionId ID = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);

    private final StubCoordinator coordinator = new StubCoordinator();
    private final FakeResource resource = new FakeResource();
    private final PhaseTwo phaseTwo = new PhaseTwo(resource.registry(), 1, Duration.ofSeconds(20));
    private final InDoubtResolver resolver = new InDoubtResolver(
            new ParticipantName("bank"),
            TestDefaults.clusters(TestClients.of(TestClients.settings(
                            List.of(URI.create(coordinator.url())),
                            null,
                            Duration.ofSeconds(5),
                            Duration.ofSeconds(5),
                            Duration.ofSeconds(5))))
                    .defaultCluster(),
            phaseTwo,
            GRACE);

    @AfterEach
    void stop() {
        phaseTwo.close();
        coordinator.close();
    }

    private static final class FakeResource implements StubResource {
        private final List<PreparedBranch> branches = new ArrayList<>();
        private final List<String> done = new ArrayList<>();

        void addBranch(String branch, Duration age) {
            branches.add(new PreparedBranch(new BranchKey(ID, new BranchId(branch)), age, TIMEOUT));
        }

        @Override
        public OrderResult execute(Order order, BranchKey branch) {
            done.add(order + " " + branch.branch());
            return new OrderResult(order == Order.COMMIT ? CommitResult.DONE : AbortResult.DONE, null);
        }

        @Override
        public List<PreparedBranch> inDoubt() {
            return List.copyOf(branches);
        }
    }

    private void givenOutcomes(String... branchesAndOutcomes) {
        List<String> outcomes = new ArrayList<>();
        for (int i = 0; i < branchesAndOutcomes.length; i += 2) {
            outcomes.add("{\"transaction\":\"" + ID + "\",\"branch\":\"" + branchesAndOutcomes[i] + "\",\"outcome\":\""
                    + branchesAndOutcomes[i + 1] + "\"}");
        }
        coordinator.respondWith(request -> new Response(200, "{\"outcomes\":[" + String.join(",", outcomes) + "]}"));
    }

    @Test
    void executesTheCoordinatorsOutcomes() {
        resource.addBranch("1", TIMEOUT);
        resource.addBranch("2", TIMEOUT);
        resource.addBranch("3", TIMEOUT);
        givenOutcomes("1", "commit", "2", "abort", "3", "pending");

        runRound();

        assertThat(resource.done).containsExactlyInAnyOrder("COMMIT 1", "ABORT 2");
    }

    @Test
    void sendsNoInquiryWithinTheGracePeriod() {
        resource.addBranch("1", GRACE.minusSeconds(1));

        runRound();

        assertThat(coordinator.requests()).isEmpty();
    }

    @Test
    void inquiryNamesTheParticipantAndWhetherTheBranchExpired() {
        resource.addBranch("1", GRACE);
        resource.addBranch("2", TIMEOUT.plusSeconds(1));

        runRound();

        assertThat(coordinator.requests())
                .singleElement()
                .satisfies(request -> assertThat(request.body())
                        .contains("\"participant\":\"bank\"")
                        .contains("\"branch\":\"2\",\"expired\":true")
                        .doesNotContain("\"branch\":\"1\",\"expired\":true"));
    }

    @Test
    void doesNothingWithoutAResponse() {
        resource.addBranch("1", TIMEOUT);
        coordinator.respondWith(request -> new Response(400, "{\"type\":\"urn:concordat:problem:invalid-request\"}"));

        runRound();

        assertThat(coordinator.requests()).isNotEmpty();
        assertThat(resource.done).isEmpty();
    }

    @Test
    void sendsNoInquiryIfNothingIsInDoubt() {
        runRound();

        assertThat(coordinator.requests()).isEmpty();
    }

    private void runRound() {
        resolver.run(InDoubtResolver.listInDoubt(resource.registry()), () -> {});
    }
}
