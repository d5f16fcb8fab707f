package dev.concordat.verification.sagas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import tools.jackson.databind.JsonNode;

/** Runs seeded sagas on three coordinators and three services, and kills the initiator, the leader and a called service in turn. */
@Tag("exhaustive")
class SagaKillsIT {

    private static final Logger LOG = LoggerFactory.getLogger(SagaKillsIT.class);
    private static final long SEED = Long.getLong("sagas.seed", new Random().nextLong());
    private static final int SAGAS = Integer.getInteger("sagas.count", 1_000);
    private static final int SAGAS_PER_KILL = 100;
    private static final int CONCURRENCY = 16;
    private static final String TOKEN = "token-of-the-saga-kills-test";

    @TempDir
    Path directory;

    private final Database database = SharedServers.shared().createDatabase("saga_kills");
    private final Random random = new Random(SEED);
    private final RestClient http = RestClient.builder()
            .requestFactory(new SimpleClientHttpRequestFactory())
            .build();
    private final List<JavaProcess> nodes = new ArrayList<>();
    private final List<JavaProcess> services = new ArrayList<>();
    private final Set<String> reportedCommitted = ConcurrentHashMap.newKeySet();

    @Test
    void everyStepIsCompensatedExactlyOnceAndInOrder() throws InterruptedException {
        LOG.warn("Replay with -Dit.test=SagaKillsIT -Dsagas.seed={}", SEED);
        SharedServers.execute(database, Bookings.SCHEMA);
        try (ProcessReaper reaper = ProcessReaper.start(directory)) {
            start(reaper);
            List<Integer> ports = services.stream()
                    .skip(1)
                    .map(service -> service.url().getPort())
                    .toList();
            List<SagaPlan> plans = IntStream.range(0, SAGAS)
                    .mapToObj(i -> SagaPlan.generate("trip" + i, random, ports))
                    .toList();
            runWithKills(plans);
            for (String status : List.of("active", "committing", "aborting")) {
                await(status)
                        .atMost(ServiceProcess.LIMIT)
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() -> get("/v1/transactions?status=" + status)
                                .path("items")
                                .isEmpty());
            }
            verify(plans);
        }
    }

    private void start(ProcessReaper reaper) {
        String members = IntStream.range(0, 3)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + Ports.free())
                .collect(Collectors.joining(","));
        for (String name : List.of("n0", "n1", "n2")) {
            URI url = URI.create("http://127.0.0.1:" + Ports.free());
            List<String> arguments = List.of(
                    "--server.port=" + url.getPort(),
                    "--concordat.url=" + url,
                    "--concordat.node-id=" + name,
                    "--concordat.raft.members=" + members,
                    "--concordat.security.token=" + TOKEN,
                    "--concordat.data-dir=" + directory.resolve(name));
            nodes.add(new JavaProcess(
                    SharedServers.coordinator(name, arguments, url),
                    Path.of("target/site-logs/saga-" + name + ".log"),
                    reaper));
        }
        nodes.forEach(JavaProcess::start);
        Path jar = ServiceJar.of(TripService.class, ServiceJar.classPath(), directory);
        for (String name : List.of("saga-initiator", "saga-flights", "saga-cars")) {
            URI url = URI.create("http://127.0.0.1:" + Ports.free());
            Map<String, String> settings = TripService.settings(name, database, url.getPort());
            settings.put("spring.main.sources", Agency.class.getName());
            settings.put(
                    "concordat.coordinator.urls",
                    nodes.stream().map(node -> node.url().toString()).collect(Collectors.joining(",")));
            settings.put("concordat.coordinator.token", TOKEN);
            services.add(ServiceProcess.start(name, jar, List.of(), settings, url, reaper));
        }
        nodes.forEach(JavaProcess::awaitReady);
        services.forEach(ServiceProcess::awaitReady);
    }

    private void runWithKills(List<SagaPlan> plans) throws InterruptedException {
        Semaphore running = new Semaphore(CONCURRENCY);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int i = 0; i < plans.size(); i++) {
                SagaPlan plan = plans.get(i);
                running.acquire();
                threads.execute(() -> {
                    try {
                        run(plan);
                    } finally {
                        running.release();
                    }
                });
                if (i > 0 && i % SAGAS_PER_KILL == 0) {
                    killAndRestart(i / SAGAS_PER_KILL);
                }
            }
        }
    }

    /** Each request of a saga goes to another process. */
    private void run(SagaPlan plan) {
        try {
            String path = "/begin/" + plan.trip();
            for (int i = 0; i < plan.requests().size(); i++) {
                String id = http.post()
                        .uri(services.get(i % services.size()).url().resolve(path))
                        .body(plan.requests().get(i))
                        .retrieve()
                        .body(String.class);
                path = "/resume/" + plan.trip() + "/" + id;
            }
            reportedCommitted.add(plan.trip());
        } catch (RestClientException e) {
            LOG.debug("A saga failed, plan={}", plan, e);
        }
    }

    /** New sagas wait for the restart, because they would otherwise fail before their first step. */
    private void killAndRestart(int round) {
        JavaProcess victim =
                switch (round % 3) {
                    case 0 -> services.get(1 + random.nextInt(2));
                    case 1 -> services.getFirst();
                    default ->
                        await().atMost(ServiceProcess.LIMIT)
                                .until(this::leader, Optional::isPresent)
                                .orElseThrow();
                };
        victim.kill();
        LOG.warn(
                "Killed a process, name={}, openSteps={}",
                victim.name(),
                openSteps().size());
        victim.start();
        ServiceProcess.awaitReady(victim);
    }

    private Optional<JavaProcess> leader() {
        String name = get("/v1/cluster").path("leader").asString("");
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
    }

    private void verify(List<SagaPlan> plans) {
        Map<String, List<String[]>> rows =
                SharedServers.query(database, "select concat_ws('/', trip, saga, entry) from journal order by id")
                        .stream()
                        .map(row -> row.split("/", -1))
                        .collect(Collectors.groupingBy(row -> row[0]));
        Map<String, Integer> outcomes = new TreeMap<>();
        for (SagaPlan plan : plans) {
            List<String[]> journal = rows.getOrDefault(plan.trip(), List.of());
            String outcome = journal.isEmpty()
                    ? "no step"
                    : get("/v1/transactions/" + journal.getFirst()[1])
                            .path("reason")
                            .asString("committed");
            plan.verify(
                    journal.stream().map(row -> row[2]).toList(),
                    outcome.equals("committed") || reportedCommitted.contains(plan.trip()));
            outcomes.merge(outcome, 1, Integer::sum);
        }
        LOG.warn(
                "Verified all sagas, outcomes={}, steps={}",
                outcomes,
                rows.values().stream().mapToInt(List::size).sum() / 2);
        assertThat(openSteps()).isEmpty();
        assertThat(outcomes).containsKeys("committed", "requested", "deadline-passed");
        assertThat(rows.size()).isGreaterThan(SAGAS * 4 / 5);
    }

    private List<String> openSteps() {
        return SharedServers.query(
                database, "select transaction_id from concordat_tcc where state in ('trying', 'tried')");
    }

    private JsonNode get(String path) {
        return await().atMost(ServiceProcess.LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(RestClientException.class)
                .until(
                        () -> Objects.requireNonNull(http.get()
                                .uri(nodes.getFirst().url().resolve(path))
                                .header("Authorization", "Bearer " + TOKEN)
                                .retrieve()
                                .body(JsonNode.class)),
                        JsonNode::isObject);
    }
}
