package dev.concordat.verification.chaos.crash;

import static dev.concordat.protocol.PrepareMode.ON_REQUEST;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.PrepareMode;
import dev.concordat.verification.chaos.crash.DirectTransaction.Result;
import dev.concordat.verification.chaos.crash.agent.CrashPointHelper.Action;
import dev.concordat.verification.support.JavaProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Common steps of the fault-matrix scenarios. */
record ScenarioSteps(CrashFixture rig) {

    /** Expires only if a scenario cannot be run. It is long because a process may start slowly on a busy machine. */
    static final Duration LIMIT = Duration.ofMinutes(3);

    /** Runs a complete conversation, starting at the first node. */
    RetryingInitiator.Outcome carried() {
        return carried(ON_REQUEST);
    }

    RetryingInitiator.Outcome carried(PrepareMode mode) {
        return rig.client().carried(rig.client().begin(mode), node(0), rig.nextAccount());
    }

    /**
     * Waits until a transfer has committed everywhere. Right after a start or an election, a conversation may abort before it
     * reaches a scenario's fault, because a service does not poll the leader yet.
     */
    void awaitService() {
        RetryingInitiator.Outcome outcome = await().atMost(LIMIT)
                .until(() -> rig.client().transfer(rig.nextAccount()), RetryingInitiator.Outcome::committed);
        awaitStatus(String.valueOf(outcome.transaction()), "committed");
    }

    /** Returns an undecided transaction that has written at both banks. */
    DirectTransaction worked(PrepareMode mode) {
        DirectTransaction transaction = rig.client().begin(mode);
        if (!rig.client().work(transaction, rig.nextAccount())) {
            throw new IllegalStateException("a call of " + transaction + " has failed");
        }
        return transaction;
    }

    /** Returns an undecided conversation that has moved money within one bank, in its branch 1. */
    DirectTransaction workedAt(JavaProcess bank) {
        DirectTransaction transaction = rig.client().begin(ON_REQUEST);
        if (transaction.post(bank, "1", rig.nextAccount(), -100) != Result.ACCEPTED
                || transaction.post(bank, "2", rig.nextAccount(), 100) != Result.ACCEPTED) {
            throw new IllegalStateException("a call of " + transaction + " has failed");
        }
        return transaction;
    }

    /** Commits a conversation, and injects the fault between its last vote and the decision. */
    RetryingInitiator.Outcome commitWithFault(DirectTransaction transaction, Runnable fault) {
        JavaProcess leader = rig.leader();
        CrashTrigger trigger = rig.trigger(leader);
        trigger.arm(CrashPoint.C5_VOTING_ROUND_ENDED.name(), Action.HOLD);
        CompletableFuture<RetryingInitiator.Outcome> outcome =
                async(() -> rig.client().commit(transaction, leader.name()));
        trigger.awaitReached();
        fault.run();
        trigger.release();
        return outcome.join();
    }

    /** Returns the name of the coordinator with the given index, wrapping around after the last. */
    String node(int index) {
        List<String> nodes = rig.coordinators().nodes();
        return nodes.get(index % nodes.size());
    }

    /** Returns the first node's view of a transaction. */
    JsonNode view(String transaction) {
        return rig.coordinators().getJson(node(0), "/v1/transactions/" + transaction);
    }

    /** Returns the branch states in the first node's view. */
    List<String> states(String transaction) {
        List<String> states = new ArrayList<>();
        view(transaction)
                .path("branches")
                .forEach(branch -> states.add(branch.path("state").asString("")));
        return states;
    }

    String status(String transaction) {
        return view(transaction).path("status").asString("");
    }

    void awaitStatus(String transaction, String status) {
        await().atMost(LIMIT).until(() -> status(transaction), status::equals);
    }

    static <T> CompletableFuture<T> async(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, task -> Thread.ofVirtual().start(task));
    }
}
