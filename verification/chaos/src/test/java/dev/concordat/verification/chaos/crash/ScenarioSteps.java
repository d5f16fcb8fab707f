package dev.concordat.verification.chaos.crash;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.chaos.oracle.ObservedResult;
import dev.concordat.verification.chaos.oracle.Sleep;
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

    private static final int TRIES = 100;

    /** Runs a complete transaction, starting at the first node. */
    RetryingInitiator.Outcome carried() {
        return rig.client().carried(rig.client().newId(), node(0), rig.nextAccount());
    }

    /**
     * Sends the commit to one node after another until one returns the decision, because an election may happen at any
     * time.
     */
    ObservedResult decided(String transaction, String body) {
        for (int i = 0; i < TRIES; i++) {
            ObservedResult observedResult = rig.coordinators().commit("initiator", node(i), transaction, body);
            if (observedResult == ObservedResult.COMMITTED || observedResult == ObservedResult.ABORTED) {
                return observedResult;
            }
            Sleep.millis(100);
        }
        throw new IllegalStateException("nobody says how it ended: " + transaction);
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

    /** Waits until every branch has acknowledged the abort. */
    void awaitAborted(String transaction) {
        await().atMost(LIMIT).until(() -> view(transaction).path("status").asString(""), "aborted"::equals);
    }

    static <T> CompletableFuture<T> async(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, task -> Thread.ofVirtual().start(task));
    }
}
