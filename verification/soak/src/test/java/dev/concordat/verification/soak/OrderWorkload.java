package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Places orders at random instances of {@link OrderService}. */
final class OrderWorkload implements Workload {

    private final Deployment deployment;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

    OrderWorkload(Deployment deployment) {
        this.deployment = deployment;
    }

    @Override
    public Map<String, Scheduler.Task> operations() {
        return Map.of(
                "plain transaction", () -> commit("plain"),
                "conversation", () -> commit("conversation"),
                "one-phase commit", () -> commit("one-phase"),
                "timed locks", () -> commit("timed-locks"),
                "saga", () -> commit("saga"),
                "resumed saga", this::suspendAndResume,
                "cancelled saga", () -> post("cancelled-saga", "aborted-" + UUID.randomUUID()),
                "expired saga", () -> post("suspend", "aborted-" + UUID.randomUUID()));
    }

    private void commit(String path) throws IOException, InterruptedException {
        String order = path + "-" + UUID.randomUUID();
        post(path, order);
        acknowledged.add(order);
    }

    private void suspendAndResume() throws IOException, InterruptedException {
        String order = "resumed-" + UUID.randomUUID();
        String saga = post("suspend", order);
        Http.send("POST", anyInstance() + "/resume?order=" + order + "&saga=" + saga);
        acknowledged.add(order);
    }

    private String post(String path, String order) throws IOException, InterruptedException {
        return Http.send(
                "POST",
                anyInstance() + "/" + path + "?order=" + order + "&peer="
                        + anyInstance().getPort());
    }

    private URI anyInstance() {
        List<JavaProcess> instances = deployment.orderServices();
        return instances
                .get(ThreadLocalRandom.current().nextInt(instances.size()))
                .url();
    }

    @Override
    public void audit() throws IOException, InterruptedException {
        try (SingleConnectionDataSource source = deployment.connect("orders")) {
            JdbcTemplate jdbc = new JdbcTemplate(source);
            List<String> wrong = jdbc.queryForList("""
                    select order_id from item group by order_id
                    having count(*) <> 2 or not bool_and(confirmed) or order_id like 'aborted-%'
                    """, String.class);
            assertThat(wrong).as("partial or aborted orders").isEmpty();
            Set<String> stored = Set.copyOf(jdbc.queryForList("select order_id from item", String.class));
            assertThat(acknowledged.stream().filter(order -> !stored.contains(order)))
                    .as("lost orders")
                    .isEmpty();
        }
        String metrics = Http.send("GET", deployment.orderServices().getFirst().url() + "/actuator/prometheus");
        assertThat(ProcessSampler.sum(metrics, "^concordat_commits_one_phase_total\\S*committed\\S* (\\d+)"))
                .as("one-phase commits")
                .isPositive();
    }
}
