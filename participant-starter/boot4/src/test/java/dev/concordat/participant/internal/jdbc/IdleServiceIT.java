package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how many queries an idle service sends to its database. */
@Tag("slow")
class IdleServiceIT {

    private static final Duration WINDOW = Duration.ofSeconds(5);

    /** One check of the prepared transactions, two queries of the settings, and a validation of the connection for each check. */
    private static final int MOST = 5;

    /** The server is not shared, because a service checks more often while anything is prepared on it. */
    @Test
    void idleServiceSendsAlmostNoQueries() {
        try (LocalPostgres server = LocalPostgres.start()) {
            assertIdle(server.createDatabase());
        }
    }

    private static void assertIdle(Database direct) {
        int port = URI.create(direct.url().substring("jdbc:".length())).getPort();
        try (CountingProxy wire = new CountingProxy(port);
                StubCoordinator coordinator = new StubCoordinator();
                RunningNotes service = RunningNotes.start(
                        direct,
                        "idle",
                        coordinator,
                        "spring.datasource.url=" + direct.url().replace(":" + port + "/", ":" + wire.port() + "/"))) {
            await("a window of 5 s with " + MOST + " round trips and two calls to coordinators at most, at "
                            + service.url("/"))
                    .pollInterval(WINDOW)
                    .atMost(WINDOW.multipliedBy(12))
                    .untilAsserted(() -> {
                        int roundTrips = wire.roundTrips();
                        List<String> statements = wire.texts();
                        List<StubCoordinator.Request> requests = coordinator.requests();
                        wire.reset();
                        coordinator.reset();
                        assertThat(roundTrips)
                                .as("round trips for %s", statements)
                                .isLessThanOrEqualTo(MOST);
                        // One renews the lease, and one lists the instances to which calls may be forwarded.
                        assertThat(requests).hasSizeLessThanOrEqualTo(2);
                    });
        }
    }
}
