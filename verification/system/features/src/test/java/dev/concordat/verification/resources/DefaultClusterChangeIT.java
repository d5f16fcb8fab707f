package dev.concordat.verification.resources;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.capture.Outbox;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.site.SingleNodeCluster;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.web.client.RestClient;

/** Tests that committed branches survive a restart of their service with another default cluster. */
@Tag("campaign")
class DefaultClusterChangeIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @TempDir
    private Path data;

    private final Database database =
            SharedServers.shared().createDatabase("default_change_" + System.currentTimeMillis());
    private long begun;

    @Test
    void finishesHeldMessagesAndCustomResourcesWithNewAndOlderKeys() throws IOException {
        try (ProcessReaper leash = ProcessReaper.start(Files.createDirectory(data.resolve("leash")))) {
            JavaProcess one = SingleNodeCluster.start("one", data, leash);
            JavaProcess two = SingleNodeCluster.start("two", data, leash);
            one.awaitReady();
            two.awaitReady();
            // A cluster presumes an abort only for ids that are newer than its log.
            begun = System.currentTimeMillis();
            try (ConfigurableApplicationContext service =
                    Applications.start(settings("one", one), ResourcesIT.Beans.class)) {
                prepare(service, "older");

                prepare(service, "new");
                assertThat(service.getBean(FileResource.class).inDoubt())
                        .extracting(found -> found.branch().cluster())
                        .containsExactly("one", "one");
            }
            removeClusterFromKeys(transaction("older"));
            for (String text : List.of("older", "new")) {
                commit(one, text);
            }
            Map<String, String> changed = settings("two", two);
            changed.put("concordat.coordinator.clusters.one.urls", one.url().toString());

            try (ConfigurableApplicationContext service = Applications.start(changed, ResourcesIT.Beans.class)) {
                await().atMost(LIMIT).untilAsserted(() -> {
                    assertThat(service.getBean(FileResource.class).texts()).containsExactlyInAnyOrder("older", "new");
                    assertThat(SharedServers.query(
                                    database, "select destination from concordat_outbox where held_by is null"))
                            .containsExactlyInAnyOrder("older", "new");
                });
                assertThat(SharedServers.query(database, "select kind || ' ' || coordinator from concordat_fence"))
                        .containsExactly("work one", "work one");
            }
        }
    }

    private TransactionId transaction(String text) {
        return TransactionId.of(
                begun, Arrays.copyOf(text.getBytes(StandardCharsets.UTF_8), TransactionId.RANDOM_BYTES));
    }

    private void prepare(ConfigurableApplicationContext service, String text) {
        BranchScope.Binding call = new BranchScope(
                        transaction(text),
                        BranchRegistry.ofCall(new BranchId("1"), new ParticipantName("default-change")),
                        Duration.ofMinutes(10),
                        System::nanoTime,
                        new TransactionRules(true, PrepareMode.ON_RETURN),
                        new OwningCluster("one", true, true))
                .bind();
        try {
            service.getBean(FileResource.class).add(text);
            service.getBean(Outbox.class).send((id, headers) -> new Message(id, "none", text, null, 0, "{}", null));
        } finally {
            call.close();
        }
    }

    private void commit(JavaProcess cluster, String text) {
        RestClient.create()
                .post()
                .uri(cluster.url().resolve("/v1/transactions/" + transaction(text) + "/commit"))
                .contentType(MediaType.APPLICATION_JSON)
                .body("""
    {"branches": [{"branch": "1.0files", "participant": "default-change", "vote": "prepared"},
                  {"branch": "1.0outbox2", "participant": "default-change", "vote": "prepared"}]}""")
                .retrieve()
                .toBodilessEntity();
    }

    /** Also makes the branches overdue, so that an inquiry at the wrong cluster would abort them. */
    private void removeClusterFromKeys(TransactionId older) throws IOException {
        SharedServers.execute(
                database,
                "update concordat_outbox set held_by = replace(held_by, '@one', ''), created_at = now() - interval '1 hour' where destination = 'older'");
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(path -> path.toString().contains(older.value()))
                    .toList()) {
                Files.setLastModifiedTime(
                        Files.move(file, Path.of(file.toString().replace("@one", ""))),
                        FileTime.from(Instant.now().minusSeconds(3_600)));
            }
        }
    }

    private Map<String, String> settings(String id, JavaProcess cluster) {
        Map<String, String> settings = Applications.settings("default-change", database);
        settings.put("concordat.cluster-id", id);
        settings.put("concordat.coordinator.urls", cluster.url().toString());
        settings.put("concordat.outbox.enabled", "true");
        settings.put("concordat.participant.drain", "0s");
        settings.put("files", directory.toString());
        return settings;
    }
}
