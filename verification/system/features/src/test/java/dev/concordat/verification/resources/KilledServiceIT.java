package dev.concordat.verification.resources;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.tcc.Seats;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** Kills a service in the middle of phase two, and recovers it at another instance after the coordinators' retention has passed. */
@Tag("campaign")
class KilledServiceIT {

    private static final String RETENTION = "PT8S";

    @TempDir
    Path directory;

    private final Database database = SharedServers.shared().createDatabase("killed");

    @Test
    void everyKindOfBranchFollowsItsDecisionExactlyOnce() throws IOException {
        SharedServers.execute(database, Seats.SCHEMA);
        Path files = Files.createDirectory(directory.resolve("files"));
        try (ProcessReaper leash = ProcessReaper.start(directory)) {
            JavaProcess coordinator = coordinator(leash);
            Map<String, String> settings = Applications.settings("doomed", database);
            settings.put("concordat.coordinator.urls", coordinator.url().toString());
            settings.put("concordat.timeout", RETENTION);
            settings.put("concordat.await-completion", "0");
            settings.put("concordat.recovery.interval", "100ms");
            settings.put("files", files.toString());
            killWhenStuck(settings, leash);

            String aborted = SharedServers.query(
                            database, "select transaction_id from concordat_tcc where arguments like '%doomed abort%'")
                    .getFirst();
            await().atMost(ServiceProcess.LIMIT).until(() -> isForgotten(coordinator, aborted));
            assertThat(audit(coordinator))
                    .contains(
                            "open TCC branch of 'reserve-seat'",
                            "open TCC branch of 'charge'",
                            "in-doubt-undelivered",
                            "in-doubt-forgotten")
                    .doesNotContain("prepared-branch-lost");

            try (ConfigurableApplicationContext other = Applications.start(settings, HangingService.class)) {
                FileResource resource = other.getBean(FileResource.class);
                await().atMost(ServiceProcess.LIMIT)
                        .until(() ->
                                resource.inDoubt().isEmpty() && openBranches().isEmpty());

                assertThat(resource.texts()).containsExactly("doomed commit");
                assertThat(effects("doomed commit")).containsExactly("confirm 1", "try 1", "write");
                assertThat(effects("doomed abort")).containsExactly("cancel 1 R1 1970-01-01T00:00:00Z", "try 1");
                assertThat(effects("doomed undecided"))
                        .containsExactly("cancel 1 R1 1970-01-01T00:00:00Z", "try 1", "void null");
            }
        }
    }

    private JavaProcess coordinator(ProcessReaper leash) {
        CoordinatorNode node = CoordinatorNode.single("forgetful", directory.resolve("log"))
                .with("--concordat.max-lifetime=" + RETENTION, "--concordat.outcome-retention=" + RETENTION);
        JavaProcess coordinator =
                SharedServers.launcher().start(node, Path.of("target/site-logs/forgetful.log"), leash);
        coordinator.awaitReady();
        return coordinator;
    }

    /** A confirm, a cancel and an external try have each written their effect, and have not committed it. */
    private void killWhenStuck(Map<String, String> settings, ProcessReaper leash) {
        Path jar = ServiceJar.of(HangingService.class, ServiceJar.classPath(), directory);
        JavaProcess service = ServiceProcess.start(
                "doomed", jar, List.of("-D" + Seats.HANGS + "=true"), settings, URI.create("none:doomed"), leash);
        String stuck =
                "select pid from pg_stat_activity where datname = current_database() and state = 'idle in transaction'"
                        + " and query like 'insert into effect%' and state_change < now() - interval '200 milliseconds'";
        await().atMost(ServiceProcess.LIMIT)
                .failFast("the service exited; see " + service.log(), () -> !service.isAlive())
                .until(() -> SharedServers.query(database, stuck).size() >= 3
                        && !SharedServers.query(database, "select 1 from concordat_tcc where state = 'trying'")
                                .isEmpty());
        service.kill();
    }

    private static boolean isForgotten(JavaProcess coordinator, String transaction) throws IOException {
        HttpURLConnection request = (HttpURLConnection) coordinator
                .url()
                .resolve("/v1/transactions/" + transaction)
                .toURL()
                .openConnection();
        try {
            return request.getResponseCode() == HttpURLConnection.HTTP_GONE;
        } finally {
            request.disconnect();
        }
    }

    private String audit(JavaProcess coordinator) throws IOException {
        return Applications.command(
                coordinator.url(),
                Map.of("PGPASSWORD", database.password()),
                "audit",
                "--json",
                "--database=" + database.url(),
                "--user=" + database.user());
    }

    private List<String> openBranches() {
        return SharedServers.query(
                database,
                "select branch from concordat_tcc where state in ('trying', 'tried')"
                        + " union all select gid from pg_prepared_xacts where database = current_database()");
    }

    private List<String> effects(String item) {
        return SharedServers.query(database, "select text from effect where item = '" + item + "' order by text");
    }
}
