package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.site.Release;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that a service with a released starter and one with this build's starter share transactions, under a
 * coordinator of either version. Neither has a setting that selects how phase two is delivered.
 */
@Tag("long")
class ReleasedVersionsIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    static Stream<String> releases() {
        return Stream.of("0.11");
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
                assertThat(current.call(initiator, "/conversation", callee).get())
                        .isEqualTo(200);
                awaitValue(counters, ++commits);

                // The callee is in the middle, and the initiator's service holds the last branch.
                assertThat(current.call(initiator, "/conversation-chain", callee, initiator)
                                .get())
                        .isEqualTo(200);
                awaitValue(counters, ++commits);
            }
            if (prefix.equals("upgraded")) {
                JavaProcess sibling = start(current, counters.getFirst(), coordinator);
                ServiceProcess.awaitReady(sibling);
                assertPlainCallerWorks(coordinator, older, sibling, newer);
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
            URI coordinator, JavaProcess older, JavaProcess sibling, JavaProcess newer) {
        PlainCaller caller = PlainCaller.begin(coordinator);

        assertThat(List.of(
                        caller.callAsync(newer.url() + "/commit", "[\"" + older.url() + "\"]")
                                .join(),
                        caller.call(sibling.url() + "/increment"),
                        caller.call(newer.url() + "/increment"),
                        caller.commit(3)))
                .allSatisfy(response ->
                        assertThat(response.status()).as(response.body()).isEqualTo(200));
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
