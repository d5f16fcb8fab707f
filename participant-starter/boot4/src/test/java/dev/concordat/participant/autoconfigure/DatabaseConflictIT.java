package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;

class DatabaseConflictIT {

    @ImportAutoConfiguration({
        DataSourceAutoConfiguration.class,
        ConcordatAutoConfiguration.class,
        ParticipantAutoConfiguration.class,
        ParticipationAutoConfiguration.class
    })
    static class Job {}

    @Test
    void anInstanceWhoseDatabaseConflictsDoesNotStart() {
        Database database = PostgresServer.shared().createDatabase();
        try (StubCoordinator coordinator = new StubCoordinator()) {
            coordinator.respondWith(request -> new StubCoordinator.Response(
                    409, "{\"type\":\"urn:concordat:problem:database-conflict\",\"detail\":\"both names\"}"));

            assertThatThrownBy(() -> new SpringApplicationBuilder(Job.class)
                            .web(WebApplicationType.NONE)
                            .run(
                                    "--spring.application.name=shop",
                                    "--spring.datasource.url=" + database.url(),
                                    "--spring.datasource.username=" + database.user(),
                                    "--spring.datasource.password=" + database.password(),
                                    "--concordat.coordinator.urls=" + coordinator.url(),
                                    "--concordat.participant.lease-ttl=1s")
                            .close())
                    .hasStackTraceContaining("database-conflict: both names");
            assertThat(coordinator.requests())
                    .anyMatch(request -> request.body().contains("\"databases\":[{\"id\":\"d"));
        }
    }
}
