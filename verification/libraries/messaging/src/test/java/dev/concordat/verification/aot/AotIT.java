package dev.concordat.verification.aot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Builds an application without any deployment setting, and runs it in several ways. */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AotIT {

    private static final String AOT = "-Dspring.aot.enabled=true";
    private static final String TRAINING = "-Dspring.context.exit=onRefresh";
    private static final String NO_DATABASE =
            "--spring.datasource.url=" + ClosedPort.URL.replace("http", "jdbc:postgresql") + "/none";

    private Build build;

    @BeforeAll
    void process(@TempDir Path directory) throws Exception {
        build = Build.process(
                OrderApplication.class,
                directory,
                "--concordat.participant.snapshots=true",
                "--concordat.threads.contextless-work=${CONTEXTLESS_WORK}",
                "--concordat.coordinator.urls=${COORDINATORS}",
                "--concordat.coordinator.token-file=missing");
    }

    @Test
    void commitsAndAbortsWithTheSettingsOfTheRun() throws Exception {
        try (LocalPostgres server = LocalPostgres.start();
                InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat")) {
            Database database = server.createDatabase();
            JdbcTemplate jdbc =
                    new JdbcTemplate(new DriverManagerDataSource(database.url(), database.user(), database.password()));
            jdbc.execute("create table trace (what text)");

            Build.Exit exit = build.run(
                    AOT,
                    "--spring.application.name=orders",
                    "--spring.datasource.url=" + database.url(),
                    "--spring.datasource.username=" + database.user(),
                    "--spring.datasource.password=" + database.password(),
                    "--concordat.propagation.secrets=a-secret-that-only-these-tests-use",
                    "--concordat.coordinator.urls=" + coordinator.url(),
                    "--concordat.await-completion=20s",
                    "--concordat.outbox.enabled=off",
                    "--concordat.one-phase-commit=on");

            assertThat(exit.output())
                    .contains("flagged=[concordatContextlessPipelines, concordatOnePhasePostProcessor]")
                    .contains("aborted=pen", "received=book")
                    .contains("concordat.outbox.enabled: its value 'off' is ignored")
                    .doesNotContain("differs from the build", "does not support this version");
            assertThat(jdbc.queryForList("select what from trace", String.class))
                    .containsExactlyInAnyOrder("order book", "stock book", "reserved book");
        }
    }

    @Test
    void stopsIfOnlyTheRunEnablesTheStarter(@TempDir Path directory) throws Exception {
        Build.Exit exit = Build.process(OrderApplication.class, directory, "--concordat.enabled=false")
                .run(AOT, NO_DATABASE);

        assertThat(exit.code()).isNotZero();
        assertThat(exit.output()).contains("concordat.enabled is true, but it was false");
    }

    @Test
    void startsWithADriverButNoDatabase(@TempDir Path directory) throws Exception {
        Build.Exit exit = Build.process(GatewayApplication.class, directory)
                .run(
                        AOT,
                        "--spring.application.name=gateway",
                        "--concordat.propagation.secrets=a-secret-that-only-these-tests-use",
                        "--concordat.coordinator.urls=" + ClosedPort.URL);

        assertThat(exit.output()).contains("dataSources=0");
    }

    @Test
    void stopsInANativeImage() throws Exception {
        Build.Exit exit = build.run("-Dorg.graalvm.nativeimage.imagecode=runtime", NO_DATABASE);

        assertThat(exit.code()).isNotZero();
        assertThat(exit.output()).contains("native image is unsupported");
    }

    @Test
    void trainsWithoutAnySettingOfTheStarter() throws Exception {
        Build.Exit exit = build.run(AOT + " " + TRAINING, NO_DATABASE);

        assertThat(exit.code()).as(exit.output()).isZero();
        assertThat(exit.output()).doesNotContain("boot=");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "coordinator.urls[0]=${FIRST} coordinator.urls[1]=${SECOND} participant.url=${POD} cluster-id=${ID}"
                        + " coordinator.clusters.b.urls=${OTHERS}"
                        + " coordinator.clusters.b.weight=2",
                "coordinator.service=concordat coordinator.discover-clusters=true discovery.type=etcd"
                        + " discovery.endpoints=${ETCD} coordinator.ssl-bundle=missing",
                "coordinator.urls=CLOSED coordinator.token-file=missing coordinator.clusters.b.urls=CLOSED"
            })
    void trainsWithSettingsThatOnlyADeploymentSatisfies(String settings) throws Exception {
        String arguments = "--spring.application.name=orders --spring.datasource.url=${DATABASE}"
                + " --spring.datasource.driver-class-name=org.postgresql.Driver"
                + (" " + settings).replace(" ", " --concordat.").replace("CLOSED", ClosedPort.URL);

        Build.Exit exit = build.run(TRAINING, arguments.split(" "));

        assertThat(exit.code()).as(exit.output()).isZero();
    }
}
