package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests that a client which closes its connection early causes no warning, whichever code serves its request. */
@SequentialApplicationTests
@Tag("slow")
class ClientDisconnectTest {

    private static final String POLL =
            "{\"participant\":\"bank\",\"channel\":\"c1\",\"slot\":0,\"timeout\":\"PT0.1S\"}";

    /** Spring MVC with a long response, a file, a stream, a backup, a hot call, a long poll, and two unfinished bodies. */
    private static final List<String> REQUESTS = List.of(
            get("/v1/transactions?limit=100"),
            get("/swagger-ui/swagger-ui-bundle.js"),
            get("/console/live"),
            get("/v1/cluster/backup"),
            post("/v1/transactions", "Content-Length: 2", "{}"),
            post("/v1/polls", "Content-Length: " + POLL.length(), POLL),
            post("/v1/transactions", "Content-Length: 100", "{"),
            post("/v1/transactions", "Transfer-Encoding: chunked", "10\r\n{"));

    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Warnings warnings = new Warnings();

    /** Collects the warnings and errors of the code that serves HTTP. The tests of the log run concurrently, and have their own. */
    private static final class Warnings extends AppenderBase<ILoggingEvent> {

        private static final Pattern LOGGERS =
                Pattern.compile("catalina|coyote|tomcat|springframework|\\.(web|action|console)\\.");

        private final Queue<String> lines = new ConcurrentLinkedQueue<>();

        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().isGreaterOrEqual(Level.WARN)
                    && LOGGERS.matcher(event.getLoggerName()).find()) {
                lines.add(event.toString());
            }
        }
    }

    private static String get(String path) {
        return "GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
    }

    private static String post(String path, String length, String body) {
        return "POST " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n" + length
                + "\r\n\r\n" + body;
    }

    @Test
    void nodeLogsNoWarningAndRecordsTheEndOfEachBackup(@TempDir Path directory) throws IOException {
        try (RunningNode node = RunningNode.start(directory, "--springdoc.swagger-ui.enabled=true")) {
            for (int i = 0; i < 100; i++) {
                node.post("/v1/transactions", "{\"name\":\"" + "n".repeat(60) + "\"}");
            }
            warnings.start();
            root.addAppender(warnings);
            int handled = node.handledByControllers();

            for (int round = 0; round < 3; round++) {
                for (String request : REQUESTS) {
                    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
                        client.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
                    }
                }
            }

            await().atMost(Duration.ofSeconds(30)).until(() -> node.handledByControllers() >= handled + 3 * 4);
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(
                            () -> assertThat(node.get("/v1/actions").json().findValuesAsString("result"))
                                    .hasSize(3)
                                    .doesNotContain("unknown"));
            assertThat(warnings.lines).isEmpty();
        } finally {
            root.detachAppender(warnings);
        }
    }
}
