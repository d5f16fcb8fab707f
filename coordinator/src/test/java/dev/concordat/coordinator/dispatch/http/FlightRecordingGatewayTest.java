package dev.concordat.coordinator.dispatch.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.dispatch.ParticipantCall;
import dev.concordat.coordinator.dispatch.Verb;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a flight recording contains the duration and result of each call. */
class FlightRecordingGatewayTest {

    private static final String ADDRESS = "http://recorded.test";
    private static final Duration CALL = Duration.ofMillis(20);

    @TempDir
    private Path directory;

    @Test
    void recordsACallWithItsDurationAndResult() throws IOException {
        Path file = directory.resolve("recording.jfr");
        FlightRecordingGateway gateway = new FlightRecordingGateway(participantCall -> {
            // The test measures the call's duration.
            LockSupport.parkNanos(CALL.toNanos());
            return new CallResult.NotReached("nobody is there");
        });
        try (Recording recording = new Recording()) {
            recording.enable("dev.concordat.Callback").withoutThreshold();
            recording.start();
            gateway.post(new ParticipantCall(ADDRESS, null, Verb.COMMIT, List.of(), Map.of(), Duration.ofSeconds(1)));
            recording.dump(file);
        }

        RecordedEvent call = RecordingFile.readAllEvents(file).stream()
                .filter(event -> event.getEventType().getName().equals("dev.concordat.Callback")
                        && ADDRESS.equals(event.getString("address")))
                .findFirst()
                .orElseThrow();
        assertThat(call.getString("result")).isEqualTo("NotReached");
        assertThat(call.getDuration()).isBetween(CALL.dividedBy(2), Duration.ofMinutes(1));
    }
}
