package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;

/** Reads the history, and registers instances that never return, far more often than processes could be replaced. */
record CoordinatorWorkload(Deployment deployment) implements Workload {

    private static final String OPEN_WORK =
            "concordat_(transactions_unfinished|sagas_active|locks_held|cuts_open|lras_active|lras_recovering)\\b.*";

    @Override
    public Map<String, Scheduler.Task> operations() {
        return Map.of("history", this::readHistory, "expired lease", this::register);
    }

    private void readHistory() throws IOException, InterruptedException {
        String query = "/v1/history?limit=1&from=" + Instant.now().minusSeconds(60);
        assertThat(Requests.getJson(deployment.firstNode().url() + query).required("items"))
                .isNotEmpty();
    }

    private void register() throws IOException, InterruptedException {
        Requests.send(
                "PUT",
                deployment.firstNode().url() + "/v1/participants/crash-loop/instances/i-" + UUID.randomUUID(),
                "{\"channel\":\"c-" + UUID.randomUUID() + "\",\"ttl\":\"PT5S\"}");
    }

    @Override
    public void audit() throws IOException, InterruptedException {
        for (JavaProcess node : deployment.stack().coordinators()) {
            assertThat(Requests.send("GET", node.url() + "/actuator/prometheus")
                            .lines()
                            .filter(line -> line.matches(OPEN_WORK)))
                    .as("open work at " + node.name())
                    .hasSize(6)
                    .allMatch(line -> line.endsWith(" 0.0"));
        }
    }
}
