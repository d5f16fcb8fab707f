package dev.concordat.coordinator.dispatch;

import static dev.concordat.coordinator.dispatch.FakeCore.held;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.concordat.coordinator.runtime.RoundResult;
import dev.concordat.coordinator.runtime.SharedVoting.Request;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@link SharedVotePlan} and its runner. */
class SharedVotingTest {

    private static final String A1 = "http://localhost:1";
    private static final String A2 = "http://localhost:2";
    private static final String B1 = "http://localhost:3";
    private static final BranchSpec AT_A1 = held("1", "bank-a", "1", null);
    private static final BranchSpec AT_A2 = held("1", "bank-a", "2", null);
    private static final BranchSpec AT_B1 = held("2", "bank-b", "1", null);

    private final FakeCore core = new FakeCore();
    private final CircuitBreakers circuitBreakers =
            new CircuitBreakers(CircuitSettings.DEFAULT, InstantSource.system());
    private final List<TransactionId> unanimous = new ArrayList<>();
    private final List<TransactionId> failed = new ArrayList<>();

    @BeforeEach
    void threeInstances() {
        core.register("bank-a", "1", A1);
        core.register("bank-a", "2", A2);
        core.register("bank-b", "1", B1);
    }

    private Request request(BranchSpec... branches) {
        return request(core.id(), branches);
    }

    private Request request(TransactionId id, BranchSpec... branches) {
        Reply.Rejected reply = (Reply.Rejected) core.apply(new Command.DecideCommit(id, List.of(branches)));
        return new Request(
                id,
                ((Rejection.VotesMissing) reply.rejection()).branches(),
                null,
                result -> (result instanceof RoundResult.Unanimous ? unanimous : failed).add(id));
    }

    private List<ParticipantCall> orders(SharedVotePlan plan, int maxBatch) {
        return plan.orders(core.applied(), core.now, circuitBreakers, maxBatch, new Random(1));
    }

    private static BranchResult result(Request request, String branch, String result) {
        return new BranchResult(request.id().value(), branch, result, null);
    }

    private static CallResult responded(BranchResult... results) {
        return new CallResult.Responded(List.of(results));
    }

    @Test
    void sendsOneOrderPerInstanceHoweverManyTransactionsItHolds() {
        SharedVotePlan plan = new SharedVotePlan(IntStream.range(0, 20)
                .mapToObj(i -> request(i % 2 == 0 ? AT_A1 : AT_A2, AT_B1))
                .toList());

        assertThat(orders(plan, 256))
                .extracting(
                        ParticipantCall::address,
                        ParticipantCall::instance,
                        order -> order.branches().size())
                .containsExactlyInAnyOrder(tuple(A1, "1", 10), tuple(A2, "2", 10), tuple(B1, "1", 20));
    }

    @Test
    void splitsAnOrderAtTheBatchLimit() {
        SharedVotePlan plan = new SharedVotePlan(List.of(request(AT_A1), request(AT_A1), request(AT_A1)));

        assertThat(orders(plan, 2)).extracting(order -> order.branches().size()).containsExactly(2, 1);
    }

    @Test
    void countsEachVoteOnlyForItsOwnTransaction() {
        List<Request> requests =
                IntStream.range(0, 4).mapToObj(i -> request(AT_A1)).toList();
        SharedVotePlan plan = new SharedVotePlan(requests);

        plan.onResult(
                orders(plan, 256).getFirst(),
                responded(
                        result(requests.get(0), "1", "prepared"),
                        result(requests.get(1), "1", "refused"),
                        result(requests.get(2), "1", "retry")));

        assertThat(unanimous).containsExactly(requests.get(0).id());
        assertThat(failed).containsExactly(requests.get(1).id());
        assertThat(plan.isComplete()).isFalse();
    }

    @Test
    void ignoresAVoteForABranchOfAnotherInstance() {
        Request request = request(AT_A1, AT_B1);
        SharedVotePlan plan = new SharedVotePlan(List.of(request));
        List<ParticipantCall> orders = orders(plan, 256);
        CallResult both = responded(result(request, "1", "prepared"), result(request, "2", "prepared"));

        plan.onResult(orders.get(0), both);
        assertThat(unanimous).isEmpty();

        plan.onResult(orders.get(1), both);
        assertThat(unanimous).containsExactly(request.id());
    }

    @Test
    void onlyTheFirstRequestOfATransactionGetsAResult() {
        Request first = request(AT_A1);
        SharedVotePlan plan = new SharedVotePlan(List.of(first, request(first.id(), AT_A1, AT_B1)));
        List<ParticipantCall> orders = orders(plan, 256);

        plan.onResult(orders.getFirst(), responded(result(first, "1", "prepared")));

        assertThat(orders).hasSize(1);
        assertThat(unanimous).containsExactly(first.id());
    }

    @Test
    void sendsNoOrderToAnInstanceWithoutALeaseOrWithAnOpenCircuit() {
        for (int i = 0; i < CircuitSettings.DEFAULT.minimumCalls(); i++) {
            circuitBreakers.recordFailure(new CallTarget(new ParticipantName("bank-a"), null, "2"));
        }
        SharedVotePlan plan =
                new SharedVotePlan(List.of(request(AT_A1), request(AT_A2), request(held("1", "bank-a", "gone", null))));

        assertThat(orders(plan, 256)).extracting(ParticipantCall::address).containsExactly(A1);
    }

    @Test
    void anOrderCarriesTheTracesOfItsOwnTransactions() {
        TraceParent trace = TraceParent.parse("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");
        Request plain = request(AT_A1);
        Request traced = new Request(plain.id(), plain.branches(), trace, plain.onResult());

        assertThat(orders(new SharedVotePlan(List.of(traced, request(AT_A1, AT_B1))), 256))
                .extracting(ParticipantCall::traces)
                .containsExactly(Map.of(traced.id(), trace), Map.of());
    }

    @Test
    void cancelsAHangingOrderAndGivesItsTransactionsNoResult() {
        ScriptedGateway gateway = new ScriptedGateway();
        gateway.scripts.put(A1, ScriptedGateway.hang());
        gateway.scripts.put(B1, branches -> new CallResult.NotReached("connection refused"));

        new SharedPrepareRound(core, gateway, circuitBreakers, DispatchSettings.DEFAULT, InstantSource.system())
                .requestVotes(List.of(request(AT_A1), request(AT_B1)));

        await().until(() -> gateway.interrupted.contains(A1));
        assertThat(unanimous).isEmpty();
        assertThat(failed).isEmpty();
    }
}
