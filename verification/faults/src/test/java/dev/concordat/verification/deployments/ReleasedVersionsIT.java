package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.site.Release;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.site.SingleNodeCluster;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.lang.module.ModuleDescriptor.Version;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a service with a released starter and one with this build's starter share transactions, under a
 * coordinator of either version. Neither has a setting that selects how phase two is delivered. {@code -Dreleases}
 * lists the releases to test; the default is the latest release.
 */
@Tag("long")
class ReleasedVersionsIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** This release predates conversations. */
    private static final String FIRST_RELEASE = "0.1";

    /** The last release whose starter knows only one cluster. */
    private static final String SINGLE_CLUSTER_RELEASE = "0.2";

    /** A plain REST caller needs them of every holder. */
    private static final String FIRST_WITH_RECEIPTS = "0.6";

    /** Its feature level is 9. */
    private static final String LAST_WITHOUT_TICKETS = "0.7";

    static Stream<String> releases() {
        return Stream.of(System.getProperty("releases", "0.10").split(","));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void releasedStarterWorksWithThisCoordinator(String version) throws Exception {
        assertBothStartersWork(version, SharedServers.shared().coordinator(), "upgraded");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void thisStarterWorksWithReleasedCoordinatorWhoseLogThisVersionOpens(String version) throws Exception {
        Release release = Release.of(version);
        Path data = Files.createTempDirectory("concordat-released-");
        CoordinatorNode node = CoordinatorNode.single("coordinator-" + version, data.resolve("log"));
        try (ProcessReaper leash = ProcessReaper.start(data)) {
            JavaProcess released = release.start(node, leash);
            released.awaitReady();

            String participant = assertBothStartersWork(version, node.url(), "released");

            List<String> stored = SharedServers.statuses(node.url(), participant);
            released.kill();
            SharedServers.launcher().start(node, released.log(), leash).awaitReady();
            assertThat(SharedServers.statuses(node.url(), participant)).isEqualTo(stored);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = SINGLE_CLUSTER_RELEASE)
    @Tag("exhaustive")
    void releasedStarterInTheMiddleOfAChainCommitsOnlyAtTheDefaultCluster(String version, @TempDir Path data)
            throws Exception {
        try (ProcessReaper leash = ProcessReaper.start(data);
                CounterServices released = new CounterServices(Release.of(version));
                CounterServices current = new CounterServices()) {
            URI usual = SharedServers.shared().coordinator();
            JavaProcess b = SingleNodeCluster.start("b", data, leash);
            List<CounterDatabase> counters = Stream.of("b", "middle", "default")
                    .map(role -> CounterDatabase.create("chain_" + version.replace('.', '_') + "_" + role))
                    .toList();
            String nodes = "concordat.coordinator.clusters.b.urls";
            JavaProcess choosesB = start(
                    current,
                    counters.get(0),
                    usual,
                    Map.of(nodes, b.url().toString(), "concordat.coordinator.draining", "true"));
            JavaProcess middle = start(released, counters.get(1), usual);
            JavaProcess choosesDefault = start(
                    current,
                    counters.get(2),
                    usual,
                    Map.of(nodes, b.url().toString(), "concordat.coordinator.clusters.b.draining", "true"));
            b.awaitReady();
            Stream.of(choosesB, middle, choosesDefault).forEach(ServiceProcess::awaitReady);

            assertThat(current.call(choosesDefault, "/chain", middle, choosesB).get())
                    .isEqualTo(200);
            awaitValue(counters, 1);

            // Until its first check of b has succeeded, the initiator falls back to the default cluster.
            await().atMost(LIMIT).until(() -> Files.readString(choosesB.log()).contains("is available, cluster=b"));
            assertThat(current.call(choosesB, "/chain", middle, choosesDefault).get())
                    .isEqualTo(500);
            awaitValue(counters, 1);
            await().atMost(LIMIT).untilAsserted(() -> assertThat(
                            SharedServers.statuses(b.url(), counters.get(0).participant()))
                    .containsExactly("aborted"));
            assertThat(SharedServers.statuses(b.url(), counters.get(1).participant()))
                    .isEmpty();

            assertThat(current.call(choosesB, "/conversation", choosesDefault).get())
                    .isEqualTo(200);
            awaitValue(List.of(counters.get(0), counters.get(2)), 2);
            assertThat(SharedServers.query(
                            counters.get(2).database(),
                            "select coordinator from concordat_fence where kind = 'work' order by transaction_id"))
                    .containsExactly("concordat", "b");
        }
    }

    /** A node of 0.7 halts at an entry of level 10, so its reads show that none has been written. */
    @Test
    @Tag("exhaustive")
    void plainCallerGetsAContextOnceTheLastNodeIsUpgraded(@TempDir Path data) throws Exception {
        try (UpgradingCluster cluster = new UpgradingCluster(Release.of(LAST_WITHOUT_TICKETS), data);
                CounterServices services = new CounterServices()) {
            List<CounterDatabase> counters = Stream.of("rolling_first", "rolling_second")
                    .map(CounterDatabase::create)
                    .toList();
            Map<String, String> nodes = Map.of(
                    "concordat.coordinator.urls",
                    cluster.urls().stream().map(URI::toString).collect(Collectors.joining(",")));
            URI upgraded = cluster.urls().getFirst();
            JavaProcess first = start(services, counters.getFirst(), upgraded, nodes);
            JavaProcess second = start(services, counters.getLast(), upgraded, nodes);
            cluster.awaitLevel(level -> level == 9);
            Stream.of(first, second).forEach(ServiceProcess::awaitReady);

            // Each new node opens other files: a snapshot, only a log, and finally a snapshot with later entries.
            // The restart of the third node makes a new node the leader.
            List<Runnable> stages = List.of(
                    () -> {},
                    () -> cluster.upgrade(0, JavaProcess::stop),
                    () -> cluster.upgrade(1, JavaProcess::kill),
                    () -> cluster.restart(2));
            int commits = 0;
            for (Runnable stage : stages) {
                stage.run();
                assertThat(services.call(first, "/conversation", second).get()).isEqualTo(200);
                awaitValue(counters, ++commits);
                for (URI node : cluster.urls()) {
                    PlainCaller caller = PlainCaller.begin(node);
                    assertThat(caller.context()).isEmpty();
                    assertThat(caller.commit(0).status()).isIn(400, 503);
                    assertThat(caller.decide("abort", "").status()).isEqualTo(200);
                }
                cluster.awaitLevel(level -> level == 9);
            }
            assertThat(List.of(cluster.hasSnapshot(0), cluster.hasSnapshot(1), cluster.hasSnapshot(2)))
                    .containsExactly(true, false, true);
            PlainCaller begunEarlier = PlainCaller.begin(cluster.urls().getLast(), "{\"timeout\": \"PT10M\"}", LIMIT);

            cluster.upgrade(2, JavaProcess::kill);
            cluster.awaitLevel(level -> level >= 10);

            assertThat(begunEarlier.decide("commit", "{}").status()).isEqualTo(200);
            for (URI node : cluster.urls()) {
                PlainCaller caller = PlainCaller.begin(node);
                assertThat(List.of(
                                caller.call(first.url() + "/increment"),
                                caller.call(second.url() + "/increment"),
                                caller.commit(2)))
                        .allSatisfy(response -> assertThat(response.status())
                                .as(response.body())
                                .isEqualTo(200));
                awaitValue(counters, ++commits);
                int expected = commits;
                await().atMost(LIMIT).untilAsserted(() -> assertThat(
                                SharedServers.statuses(node, counters.getLast().participant()))
                        .hasSize(expected)
                        .containsOnly("committed"));
            }
        }
    }

    /** Returns the name of one of the two services. */
    private static String assertBothStartersWork(String version, URI coordinator, String prefix) throws Exception {
        try (CounterServices released = new CounterServices(Release.of(version));
                CounterServices current = new CounterServices()) {
            List<CounterDatabase> counters = Stream.of("old", "new")
                    .map(age -> CounterDatabase.create(prefix + "_" + version.replace('.', '_') + "_" + age))
                    .toList();
            JavaProcess older = start(released, counters.getFirst(), coordinator);
            JavaProcess newer = start(current, counters.getLast(), coordinator);
            Stream.of(older, newer).forEach(ServiceProcess::awaitReady);

            int commits = 0;
            for (JavaProcess initiator : List.of(older, newer)) {
                JavaProcess callee = initiator.equals(older) ? newer : older;
                assertThat(current.call(initiator, "/commit", callee).get()).isEqualTo(200);
                awaitValue(counters, ++commits);
                assertThat(current.call(initiator, "/roll-back", callee).get()).isEqualTo(500);
                awaitValue(counters, commits);
                if (!version.equals(FIRST_RELEASE)) {
                    assertThat(current.call(initiator, "/conversation", callee).get())
                            .isEqualTo(200);
                    awaitValue(counters, ++commits);

                    // The callee is in the middle, and the initiator's service holds the last branch.
                    assertThat(current.call(initiator, "/conversation-chain", callee, initiator)
                                    .get())
                            .isEqualTo(200);
                    awaitValue(counters, ++commits);
                }
            }
            if (prefix.equals("upgraded") && !isBefore(version, FIRST_WITH_RECEIPTS)) {
                JavaProcess sibling = start(current, counters.getFirst(), coordinator);
                ServiceProcess.awaitReady(sibling);
                assertPlainCallerWorks(version, coordinator, older, sibling, newer);
                awaitValue(counters, commits + 2);
            }
            for (CounterDatabase counter : counters) {
                await().atMost(LIMIT)
                        .untilAsserted(() -> assertThat(SharedServers.statuses(coordinator, counter.participant()))
                                .containsOnly("committed", "aborted"));
            }
            return counters.getFirst().participant();
        }
    }

    /** The released instance becomes the holder as a nested callee, and its upgraded sibling forwards a call to it. */
    private static void assertPlainCallerWorks(
            String version, URI coordinator, JavaProcess older, JavaProcess sibling, JavaProcess newer) {
        PlainCaller caller = PlainCaller.begin(coordinator);

        if (!isBefore(LAST_WITHOUT_TICKETS, version)) {
            assertThat(caller.call(older.url() + "/increment").status()).isEqualTo(400);
        }
        assertThat(List.of(
                        caller.callAsync(newer.url() + "/commit", "[\"" + older.url() + "\"]")
                                .join(),
                        caller.call(sibling.url() + "/increment"),
                        caller.call(newer.url() + "/increment"),
                        caller.commit(3)))
                .allSatisfy(response ->
                        assertThat(response.status()).as(response.body()).isEqualTo(200));
    }

    /** Compares the parts as numbers, so that 0.9 is before 0.10. */
    private static boolean isBefore(String version, String other) {
        return Version.parse(version).compareTo(Version.parse(other)) < 0;
    }

    /** Starts a service with a long grace period, so that recovery cannot hide an undelivered phase two. */
    private static JavaProcess start(CounterServices services, CounterDatabase counter, URI coordinator) {
        return start(services, counter, coordinator, Map.of());
    }

    private static JavaProcess start(
            CounterServices services, CounterDatabase counter, URI coordinator, Map<String, String> extra) {
        int port = Ports.free();
        Map<String, String> settings = new LinkedHashMap<>(extra);
        settings.put("server.address", "127.0.0.1");
        settings.put("server.port", String.valueOf(port));
        settings.putIfAbsent("concordat.coordinator.urls", coordinator.toString());
        // Old and new versions must work together without a new setting.
        settings.put("concordat.defaults", "");
        settings.put("concordat.recovery.grace", "5m");
        settings.put("logging.level.dev.concordat.participant.internal.coordinator.cluster", "info");
        return services.start(counter, URI.create("http://127.0.0.1:" + port), settings);
    }

    private static void awaitValue(List<CounterDatabase> counters, int value) {
        await().atMost(LIMIT).untilAsserted(() -> assertThat(counters).allSatisfy(counter -> {
            assertThat(counter.prepared()).isEmpty();
            assertThat(counter.value()).isEqualTo(value);
        }));
    }
}
