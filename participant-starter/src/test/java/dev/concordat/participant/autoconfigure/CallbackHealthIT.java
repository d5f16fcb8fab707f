package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.spring.boot.ConcordatHealthIndicator;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Tests the health of a running service whose coordinator does not support polling and whose callbacks fail. */
@Tag("long")
class CallbackHealthIT {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String BACKLOG =
            "{\"participants\":[{\"participant\":\"notes\",\"inDoubt\":1,\"instances\":[]}]}";

    @Test
    void rejectedCallbacksMakeTheServiceDownUntilOneSucceeds() throws Exception {
        try (StubCoordinator coordinator = new StubCoordinator();
                RunningNotes notes =
                        RunningNotes.start("notes", coordinator, "concordat.participant.token=a-long-enough-secret")) {
            coordinator.respondWith(request -> request.path().equals("/v1/participants")
                    ? new Response(200, BACKLOG)
                    : StubCoordinator.committing(request));

            assertThat(callBack(notes, "another")).isEqualTo(401);
            await().atMost(LIMIT).until(() -> health(notes).getStatus().equals(Status.DOWN));
            assertThat(health(notes).getDetails().get("deliveryProblem"))
                    .asString()
                    .contains("401", "CSRF", "concordat.participant.token");

            assertThat(callBack(notes, "a-long-enough-secret")).isEqualTo(200);
            await().atMost(LIMIT).until(() -> health(notes).getStatus().equals(Status.UP));
        }
    }

    private static Health health(RunningNotes notes) {
        return Objects.requireNonNull(notes.bean(ConcordatHealthIndicator.class).health());
    }

    private static int callBack(RunningNotes notes, String token) throws IOException, InterruptedException {
        return new Http(Duration.ofMinutes(1))
                .withToken(token)
                .sendJson(
                        "POST",
                        URI.create(notes.url("/concordat/commit")),
                        "{\"coordinator\":\"concordat\",\"branches\":[]}")
                .statusCode();
    }
}
