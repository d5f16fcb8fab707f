package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.ClientFailure;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * The sessions of a command that addresses several clusters.
 *
 * @param byCluster by cluster id, in the order of the command line
 * @param overall prints the combined result, and suggests commands for all clusters
 */
record Sessions(Map<String, Session> byCluster, Session overall) {

    /**
     * The results of one query at each cluster.
     *
     * @param failures why the other clusters gave none
     */
    record Results<T>(Map<String, T> values, Map<String, String> failures) {

        /** Returns one line for each cluster that gave no result. */
        String failureText() {
            StringBuilder text = new StringBuilder();
            failures.forEach(
                    (cluster, problem) -> text.append("cluster " + cluster + " could not be read: " + problem + "\n"));
            return text.toString();
        }
    }

    /** Runs the query at all clusters concurrently. A cluster that fails does not hide the others. */
    <T> Results<T> queryAll(Function<Session, T> query) {
        Map<String, CompletableFuture<T>> calls = new LinkedHashMap<>();
        byCluster.forEach((cluster, session) -> calls.put(
                cluster, CompletableFuture.supplyAsync(() -> query.apply(session), Thread::startVirtualThread)));
        Results<T> results = new Results<>(new LinkedHashMap<>(), new LinkedHashMap<>());
        calls.forEach((cluster, call) -> {
            try {
                results.values().put(cluster, call.join());
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof ClientFailure failure)) {
                    throw e;
                }
                results.failures().put(cluster, String.valueOf(failure.getMessage()));
            }
        });
        if (results.values().isEmpty()) {
            throw new ClientFailure(results.failureText().strip().replaceAll("\\.$", ""), "No cluster could be read");
        }
        return results;
    }

    Session of(String cluster) {
        return Objects.requireNonNull(byCluster.get(cluster));
    }
}
