package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Places orders at random instances of {@link OrderService}. */
final class OrderWorkload implements Workload {

    private final Deployment deployment;
    private final Responses responses = new Responses();

    OrderWorkload(Deployment deployment) {
        this.deployment = deployment;
    }

    @Override
    public Map<String, Scheduler.Task> operations() {
        return Map.of(
                "early prepare",
                () -> commit("early-prepare"),
                "conversation",
                () -> commit("conversation"),
                "one-phase commit",
                () -> commit("one-phase"),
                "timed locks",
                () -> commit("timed-locks"),
                "saga",
                () -> commit("saga"),
                "resumed saga",
                this::suspendAndResume,
                "cancelled saga",
                () -> assertThat(place("cancelled-saga")).isEqualTo(Aborts.CANCELLED),
                "expired saga",
                () -> suspend("expired-" + UUID.randomUUID()));
    }

    private void commit(String path) throws IOException, InterruptedException {
        assertThat(place(path)).isEmpty();
    }

    private String place(String path) throws IOException, InterruptedException {
        String order = path + "-" + UUID.randomUUID();
        return responses.post(order, url(path, order));
    }

    private void suspendAndResume() throws IOException, InterruptedException {
        String order = "resumed-" + UUID.randomUUID();
        String saga = suspend(order);
        assertThat(responses.post(order, url("resume", order) + "&saga=" + saga))
                .isEmpty();
    }

    /** Returns the id of a saga that must abort unless it is resumed. */
    private String suspend(String order) throws IOException, InterruptedException {
        String saga = Requests.send("POST", url("suspend", order));
        assertThat(saga).doesNotStartWith(Aborts.ABORTED);
        return saga;
    }

    private String url(String path, String order) {
        return deployment.anyOrderService() + "/" + path + "?order=" + order + "&peer="
                + deployment.anyOrderService().getPort();
    }

    @Override
    public void audit() throws IOException, InterruptedException {
        List<Effect> stored =
                Effect.query(deployment, "orders", "select order_id, line || ' confirmed=' || confirmed from item");
        assertThat(responses.violations(stored, List.of("1 confirmed=true", "2 confirmed=true")))
                .as("orders")
                .isEmpty();
        String metrics =
                Requests.send("GET", deployment.orderServices().getFirst().url() + "/actuator/prometheus");
        assertThat(ProcessSampler.sum(metrics, "^concordat_commits_one_phase_total\\S*committed\\S* (\\d+)"))
                .as("one-phase commits")
                .isPositive();
    }
}
