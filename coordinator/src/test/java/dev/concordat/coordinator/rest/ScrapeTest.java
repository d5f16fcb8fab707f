package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.coordinator.observability.CoordinatorMetric;
import dev.concordat.coordinator.observability.Monitoring;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the data that a node exposes to Prometheus and the flight recorder. */
@SequentialApplicationTests
@Tag("slow")
class ScrapeTest {

    @TempDir
    static Path directory;

    private static RunningNode node;

    @BeforeAll
    static void start() {
        node = RunningNode.start(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void commit(String branch) {
        assertThat(node.post("/v1/transactions/" + node.newId() + "/commit", "{\"branches\":[" + branch + "]}")
                        .text("status"))
                .isEqualTo("committed");
    }

    @Test
    void exposesEveryMetricThatRulesAndDashboardUse() throws IOException {
        commit("{\"branch\":\"1\",\"participant\":\"bank-a\",\"vote\":\"read-only\"}");
        String scrape = node.get("/actuator/prometheus").response().body();
        Set<String> shown = new TreeSet<>(scrape.lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("[{ ]", 2)[0])
                .collect(Collectors.toSet()));

        assertThat(shown).containsAll(Monitoring.metricsOfCoordinators());
        assertThat(Stream.of(CoordinatorMetric.values()).map(Monitoring::prometheusName))
                .allSatisfy(name -> assertThat(shown).anyMatch(one -> one.startsWith(name)));
    }

    @Test
    void aRecordingShowsEntriesFlushesAndCallbacks() throws IOException {
        HttpServer participant = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        participant.createContext("/", exchange -> {
            exchange.sendResponseHeaders(500, -1);
            exchange.close();
        });
        participant.start();
        String address = "127.0.0.1:" + participant.getAddress().getPort();
        Path file = directory.resolve("recording.jfr");
        try (Recording recording = new Recording()) {
            Stream.of("Entry", "Flush", "Callback").forEach(name -> recording.enable("dev.concordat." + name));
            recording.start();
            node.post(
                    "/v1/transactions/" + node.newId() + "/commit",
                    "{\"branches\":[{\"branch\":\"1\",\"participant\":\"bank-a\",\"vote\":\"prepared\",\"callback\":"
                            + "\"http://" + address + "\"}],\"await\":\"decision\"}");
            // Each poll writes and reads a whole file, which may contain events of the JVM and of other tests' nodes.
            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() -> {
                        recording.dump(file);
                        assertThat(RecordingFile.readAllEvents(file))
                                .anyMatch(event -> calls(event, address))
                                .extracting(event -> event.getEventType().getName())
                                .contains("dev.concordat.Entry", "dev.concordat.Flush");
                    });
        } finally {
            participant.stop(0);
        }
        RecordedEvent callback = RecordingFile.readAllEvents(file).stream()
                .filter(event -> calls(event, address))
                .findFirst()
                .orElseThrow();
        assertThat(callback.getString("verb")).isEqualTo("commit");
        assertThat(callback.getString("result")).isEqualTo("Unusable");
    }

    private static boolean calls(RecordedEvent event, String address) {
        return event.getEventType().getName().equals("dev.concordat.Callback")
                && event.getString("address").contains(address);
    }
}
