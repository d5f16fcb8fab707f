package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.verification.deployments.Client.Sender;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the migrations of the checklist for running services with Flyway, between the two calls of a transaction. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OnlineMigrationsIT {

    private static final Path CHECKLIST =
            Path.of(System.getProperty("test.repository", "../../.."), "docs/start/differences.md");
    private static final String ALTER_ITEM = "alter table item add column note text;";
    private static final String ALTER_ENTRY = "alter table entry add column note text;";

    private final Ledgers ledger = Ledgers.create("migrated_callee");

    @AutoClose
    private final ConfigurableApplicationContext callee = ledger.startHere(LedgerApplication.Ledger.class);

    @AutoClose
    private final ConfigurableApplicationContext caller =
            Ledgers.create("migrated_caller").startHere();

    private final Sender sender = Client.JDK.create(caller);

    @BeforeEach
    void restoreSchema() {
        SharedServers.execute(
                ledger.database(),
                "drop table if exists flyway_schema_history",
                "alter table item drop column if exists note",
                "alter table entry drop column if exists note, drop column if exists item",
                "truncate item, entry");
    }

    /** The database may choose either side as the victim. */
    @Test
    void scriptForTwoTablesDeadlocks(@TempDir Path scripts) throws IOException {
        assertThat(migrateBetweenTwoCalls(scripts, ALTER_ITEM + ALTER_ENTRY)).isNotEmpty();
    }

    @Test
    void oneScriptForEachTableSucceeds(@TempDir Path scripts) throws IOException {
        assertThat(migrateBetweenTwoCalls(scripts, ALTER_ITEM, ALTER_ENTRY)).isEmpty();
    }

    /** Also with the tables in the order in which a plain lock would deadlock. */
    @Test
    void scriptOfTheChecklistSucceeds(@TempDir Path scripts) throws IOException {
        String recipe = Files.readString(CHECKLIST).split("```sql", 2)[1].split("```", 2)[0];
        assertThat(recipe).contains("lock table entry, item");

        assertThat(migrateBetweenTwoCalls(scripts, recipe)).isEmpty();
        restoreSchema();
        assertThat(migrateBetweenTwoCalls(scripts, recipe.replace("entry, item", "item, entry")))
                .isEmpty();
        assertThat(ledger.entries("")).containsExactly("a");
    }

    /** Returns the failures of the transaction and of the migration. */
    private List<Throwable> migrateBetweenTwoCalls(Path directory, String... scripts) throws IOException {
        for (int index = 0; index < scripts.length; index++) {
            Files.writeString(directory.resolve("V" + (index + 2) + "__change.sql"), scripts[index]);
        }
        Database database = ledger.database();
        Flyway flyway = Flyway.configure()
                .dataSource(database.url(), database.user(), database.password())
                .locations("filesystem:" + directory)
                .baselineOnMigrate(true)
                .load();
        CompletableFuture<Void> firstCall = new CompletableFuture<>();
        CompletableFuture<?> migration = firstCall.thenRunAsync(
                flyway::migrate,
                task -> Thread.ofPlatform()
                        .inheritInheritableThreadLocals(false)
                        .start(task));
        CompletableFuture<?> transaction = CompletableFuture.runAsync(
                () -> caller.getBean(GlobalTransactionTemplate.class).execute(current -> {
                    sender.post(Ledgers.url(callee) + "/entries/a");
                    firstCall.complete(null);
                    ledger.awaitLockWait();
                    sender.post(Ledgers.url(callee) + "/items/a");
                    return "done";
                }),
                task -> new Thread(task).start());
        return Stream.of(transaction, migration)
                .flatMap(side -> side.handle((result, failure) -> Stream.ofNullable(failure))
                        .orTimeout(ServiceProcess.LIMIT.toSeconds(), TimeUnit.SECONDS)
                        .join())
                .toList();
    }
}
