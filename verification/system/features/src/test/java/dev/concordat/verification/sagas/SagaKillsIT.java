package dev.concordat.verification.sagas;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.site.SingleNodeCluster;
import dev.concordat.verification.support.CoordinatorNode;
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
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import tools.jackson.databind.JsonNode;

/**
 * Runs seeded sagas, half of them with idempotency keys, on three services and two clusters. Kills the initiator, the first cluster's
 * leader, the second cluster and a called service in turn, {@code sagas.kills} times in all.
 */
@Tag("campaign")
class SagaKillsIT {

    private static final Logger LOG = LoggerFactory.getLogger(SagaKillsIT.class);
    private static final long SEED = Long.getLong("sagas.seed", new Random().nextLong());
    private static final int SAGAS = Integer.getInteger("sagas.count", 160);
    private static final int SAGAS_PER_KILL = SAGAS / (Integer.getInteger("sagas.kills", 1) + 1) + 1;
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
    private final Map<String, List<String>> reportedCommitted = new ConcurrentHashMap<>();

    @SuppressWarnings("NullAway.Init") // Started by the test.
    private JavaProcess secondCluster;

    @Test
    void everyStepIsCompensatedExactlyOnceAndInOrder() throws InterruptedException {
        LOG.warn("Replay with -Dit.test=SagaKillsIT -Dsagas.seed={} and the same count and kills", SEED);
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
                        .until(() -> Stream.of(nodes.getFirst(), secondCluster)
                                .allMatch(node -> get(node, "/v1/transactions?status=" + status)
                                        .path("items")
                                        .isEmpty()));
            }
            verify(plans);
        }
    }

    private void start(ProcessReaper reaper) {
        for (CoordinatorNode member : CoordinatorNode.cluster(List.of("n0", "n1", "n2"), directory)) {
            CoordinatorNode node = member.withOwnUrl().with("--concordat.security.token=" + TOKEN);
            Path log = Path.of("target/site-logs/saga-" + node.name() + ".log");
            nodes.add(SharedServers.launcher().start(node, log, reaper));
        }
        secondCluster = SingleNodeCluster.start("b", directory, reaper, "--concordat.security.token=" + TOKEN);
        Path jar = ServiceJar.of(TripService.class, ServiceJar.classPath(), directory);
        for (String name : List.of("saga-initiator", "saga-flights", "saga-cars")) {
            URI url = URI.create("http://127.0.0.1:" + Ports.free());
            Map<String, String> settings = TripService.settings(name, database, url.getPort());
            settings.put("spring.main.sources", Agency.class.getName());
            settings.put(
                    "concordat.coordinator.urls",
                    nodes.stream().map(node -> node.url().toString()).collect(Collectors.joining(",")));
            settings.put("concordat.coordinator.token", TOKEN);
            settings.put(
                    "concordat.coordinator.clusters.b.urls", secondCluster.url().toString());
            services.add(ServiceProcess.start(name, jar, List.of(), settings, url, reaper));
        }
        nodes.forEach(JavaProcess::awaitReady);
        secondCluster.awaitReady();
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
        String prefix = plan.keyed() ? "/once" : "";
        String path = prefix + "/begin/" + plan.trip();
        List<String> ids = List.of();
        for (int i = 0; i < plan.requests().size(); i++) {
            URI url = services.get(i % services.size()).url().resolve(path);
            String scripts = plan.requests().get(i);
            ids = plan.keyed()
                    ? sendThreeTimes(url, scripts)
                    : send(url, scripts).toList();
            if (ids.isEmpty()) {
                return;
            }
            path = prefix + "/resume/" + plan.trip() + "/" + ids.getFirst();
        }
        reportedCommitted.put(plan.trip(), ids);
    }

    /** Sends two copies concurrently, and a third afterwards. */
    private List<String> sendThreeTimes(URI url, String scripts) {
        CompletableFuture<Stream<String>> copy =
                CompletableFuture.supplyAsync(() -> send(url, scripts), Thread::startVirtualThread);
        return Stream.of(send(url, scripts), copy.join(), send(url, scripts))
                .flatMap(ids -> ids)
                .toList();
    }

    /** Returns the saga's id, or nothing if the request failed. */
    private Stream<String> send(URI url, String scripts) {
        try {
            return Stream.ofNullable(
                    http.post().uri(url).body(scripts).retrieve().body(String.class));
        } catch (RestClientException e) {
            LOG.debug("A request failed, url={}", url, e);
            return Stream.empty();
        }
    }

    /** New sagas wait for the restart, because they would otherwise fail before their first step. */
    private void killAndRestart(int round) {
        JavaProcess victim = switch (round % 4) {
            case 0 -> services.get(1 + random.nextInt(2));
            case 1 -> services.getFirst();
            case 3 -> secondCluster;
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
        String name = get(nodes.getFirst(), "/v1/cluster").path("leader").asString("");
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
    }

    private void verify(List<SagaPlan> plans) {
        Map<String, Map<String, List<String>>> journals =
                SharedServers.query(database, "select concat_ws('/', trip, saga, entry) from journal order by id")
                        .stream()
                        .map(row -> row.split("/", -1))
                        .collect(groupingBy(
                                row -> row[0], groupingBy(row -> row[1], mapping(row -> row[2], toList()))));
        Map<String, Integer> outcomes = new TreeMap<>();
        plans.forEach(plan -> verify(plan, journals.getOrDefault(plan.trip(), Map.of()), outcomes));
        LOG.warn("Verified all sagas, outcomes={}", outcomes);
        assertThat(openSteps()).isEmpty();
        assertThat(outcomes)
                .containsKeys("committed", "requested", "deadline-passed", "at b", "at concordat", "replayed");
        assertThat(journals.size()).isGreaterThan(SAGAS * 3 / 4);
    }

    /** An abort frees a key, so a trip may have several sagas, of which at most one commits. */
    private void verify(SagaPlan plan, Map<String, List<String>> journals, Map<String, Integer> outcomes) {
        List<String> committed = new ArrayList<>();
        journals.forEach((saga, journal) -> {
            JsonNode atSecond = get(secondCluster, "/v1/transactions/" + saga);
            JsonNode view = atSecond.has("saga") ? atSecond : get(nodes.getFirst(), "/v1/transactions/" + saga);
            assertThat(view.has("decision")).as("%s", view).isTrue();
            String outcome = view.path("reason").asString("committed");
            plan.verify(journal, outcome.equals("committed"));
            if (outcome.equals("committed")) {
                committed.add(saga);
            }
            outcomes.merge(outcome, 1, Integer::sum);
            outcomes.merge(atSecond.has("saga") ? "at b" : "at concordat", 1, Integer::sum);
        });
        List<String> reported = reportedCommitted.getOrDefault(plan.trip(), List.of());
        assertThat(committed).as("%s", plan).hasSizeLessThan(2);
        assertThat(reported).as("%s", plan).allMatch(committed::contains);
        if (reported.size() > 1) {
            outcomes.merge("replayed", 1, Integer::sum);
        }
    }

    private List<String> openSteps() {
        return SharedServers.query(
                database, "select transaction_id from concordat_tcc where state in ('trying', 'tried')");
    }

    /** Returns the body, which describes the problem if the node does not know the path. */
    private JsonNode get(JavaProcess node, String path) {
        return await().atMost(ServiceProcess.LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(RestClientException.class)
                .until(
                        () -> Objects.requireNonNull(http.get()
                                .uri(node.url().resolve(path))
                                .header("Authorization", "Bearer " + TOKEN)
                                .retrieve()
                                .onStatus(HttpStatus.NOT_FOUND::equals, (request, response) -> {})
                                .body(JsonNode.class)),
                        JsonNode::isObject);
    }
}
