package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.PollRequest;
import dev.concordat.verification.support.CoordinatorNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a poll is recorded that waits for a leader and then fails. */
@SequentialApplicationTests
@Tag("slow")
class PollMetricsTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordsTheStatusAndTheWaitOfAPoll(boolean accessLog) {
        CoordinatorNode member =
                CoordinatorNode.cluster(List.of("n1", "n2", "n3"), directory).getFirst();
        try (RunningNode node = RunningNode.startUnready(member.with(
                "--server.tomcat.accesslog.enabled=" + accessLog,
                "--server.tomcat.accesslog.directory=" + directory,
                "--server.tomcat.accesslog.rotate=false",
                "--server.tomcat.accesslog.buffered=false"))) {
            String poll = "{\"participant\":\"a\",\"channel\":\"c\",\"slot\":0,\"timeout\":\"PT1S\"}";

            assertThat(node.post(PollRequest.PATH, poll).status()).isEqualTo(503);

            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(node.get("/actuator/prometheus").response().body().lines())
                        .filteredOn(line ->
                                line.startsWith("http_server_requests_seconds_sum") && line.contains(PollRequest.PATH))
                        .singleElement()
                        .asString()
                        .contains("status=\"503\"", "outcome=\"SERVER_ERROR\"")
                        .doesNotContain("} 0.");
                if (accessLog) {
                    assertThat(directory.resolve("access_log.log"))
                            .content()
                            .containsPattern(PollRequest.PATH + " HTTP/1.1. 503");
                }
            });
        }
    }
}
