package dev.concordat.verification.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.capture.Outbox;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;

/** Follows the documented procedure after a restore has lost a commit with a tolerated lost call and a retried try. */
@Tag("campaign")
@ExtendWith(OutputCaptureExtension.class)
class RestoreProcedureIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Pattern STATEMENT =
            Pattern.compile("(COMMIT PREPARED|ROLLBACK PREPARED|UPDATE|INSERT INTO|DELETE FROM) [^;]+;");

    @TempDir
    private Path directory;

    private final Database database = SharedServers.shared().createDatabase("restore_procedure");

    @Test
    void printedStatementsCommitOnlyWhatTheTransactionIncluded(CapturedOutput output) throws Exception {
        SharedServers.execute(database, Seats.SCHEMA);
        // The first try fails after its external effect, and the second one's confirm is still due at the restore.
        SharedServers.execute(
                database, "insert into fault values ('first charge'), ('first void null'), ('second capture receipt')");
        try (ProcessReaper leash = ProcessReaper.start(Files.createDirectory(directory.resolve("leash")))) {
            JavaProcess original = start("original", leash);
            try (InputStream backup =
                    original.url().resolve("/v1/cluster/backup").toURL().openStream()) {
                Files.copy(backup, directory.resolve("backup"));
            }
            try (ConfigurableApplicationContext service = service(original)) {
                commit(service);
                await().atMost(LIMIT).until(() -> effects().contains("kept write"));
                original.kill();
                JavaProcess restored = start(
                        "restored",
                        leash,
                        "--concordat.restore.from=" + directory.resolve("backup"),
                        "--concordat.restore.lost-until=" + Instant.now(),
                        "--concordat.raft.generation=2");
                Path log = Files.writeString(directory.resolve("service.log"), output.getOut());

                String report = command(restored, "lost", "--log=" + log);
                assertThat(report).contains("was COMMITTED");
                assertThat(command(restored, "drained", "--quiet=0s"))
                        .contains("branches with held messages in restore_procedure: 1");
                STATEMENT
                        .matcher(report)
                        .results()
                        .forEach(statement -> SharedServers.execute(database, statement.group()));
                SharedServers.execute(database, "delete from fault");

                await().atMost(LIMIT)
                        .untilAsserted(() -> assertThat(effects())
                                .containsExactlyInAnyOrder(
                                        "kept write", "first void null", "second charge", "second capture receipt"));
                assertThat(SharedServers.query(database, "select message_id from concordat_outbox"))
                        .isEmpty();
                assertThat(command(restored, "lost")).contains("None of them is prepared");
            }
        }
    }

    private static void commit(ConfigurableApplicationContext service) throws Exception {
        Seats seats = service.getBean(Seats.class);
        // Only early prepare leaves a prepared branch and a held message of the lost call.
        GlobalTransactionOptions options = GlobalTransactionOptions.DEFAULTS
                .withPrepare(Prepare.ON_RETURN)
                .withTimeout(LIMIT)
                .withTolerateLostCalls(true);
        RetryTemplate retry = new RetryTemplate(RetryPolicy.builder()
                .predicate(failure -> String.valueOf(failure.getMessage()).contains("planned"))
                .delay(Duration.ZERO)
                .build());
        service.getBean(GlobalTransactionTemplate.class).execute(options, transaction -> {
            loseResponseOf(() -> {
                seats.write("lost");
                service.getBean(Outbox.class)
                        .send((id, headers) -> new Message(id, "none", "orders", null, 0, "{}", null));
            });
            seats.write("kept");
            Iterator<String> attempts = List.of("first", "second").iterator();
            return retry.execute(() -> seats.charge(attempts.next(), Duration.ZERO));
        });
    }

    /** Runs the work as a called service does, and reports to the initiator as its HTTP client does after a timeout. */
    private static void loseResponseOf(Runnable work) {
        BranchScope caller = BranchScope.current().orElseThrow();
        BranchId call = caller.branches().calls().open();
        BranchScope.Binding callee = new BranchScope(
                        caller.transaction(),
                        BranchRegistry.ofCall(call, new ParticipantName("restored")),
                        LIMIT,
                        System::nanoTime,
                        caller.rules(),
                        OwningCluster.STANDARD)
                .bind();
        try {
            work.run();
        } finally {
            callee.close();
        }
        caller.branches().calls().recordLost(call, null, "timeout");
    }

    private ConfigurableApplicationContext service(JavaProcess coordinator) {
        Map<String, String> settings = Applications.settings("restored", database);
        settings.put("concordat.coordinator.urls", coordinator.url().toString());
        settings.put("concordat.outbox.enabled", "true");
        settings.put("concordat.participant.drain", "0s");
        settings.put("concordat.recovery.grace", "1h");
        settings.put("concordat.await-completion", "0s");
        return Applications.start(settings, Seats.class);
    }

    private JavaProcess start(String name, ProcessReaper leash, String... extra) {
        CoordinatorNode node = CoordinatorNode.single(name, directory.resolve(name))
                .withOwnUrl()
                .with(extra);
        JavaProcess process =
                SharedServers.launcher().start(node, Path.of("target/site-logs/restore-" + name + ".log"), leash);
        process.awaitReady();
        return process;
    }

    private String command(JavaProcess coordinator, String... words) throws IOException {
        return Applications.command(
                coordinator.url(),
                Map.of("PGPASSWORD", database.password()),
                Stream.concat(Stream.of(words), Stream.of("--database=" + database.url(), "--user=" + database.user()))
                        .toArray(String[]::new));
    }

    private List<String> effects() {
        return SharedServers.query(database, "select item || ' ' || text from effect");
    }
}
