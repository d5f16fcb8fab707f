package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresDialect;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the startup work on a database, both before the application uses it and after its migrations. */
class DatabaseInitializerTest {

    private static final String PRESENT = "to_regclass";
    private static final String CREATE = "create table";
    private static final Gid.Owner OWNER = new Gid.Owner("concordat", new ParticipantName("bank"));
    private static final Gid PREPARED =
            new Gid(OWNER, new BranchKey(TransactionId.of(1, new byte[10]), new BranchId("1")), Duration.ZERO);

    private final ScriptedDatabase server = new ScriptedDatabase("app").returnValue(PRESENT, "f");
    private final JdbcResource resource = mock();
    private final ParticipatingDatabase database = mock();
    private DatabaseInitializer start = start(true);

    DatabaseInitializerTest() {
        when(database.phaseTwo()).thenReturn(server);
        when(database.resource()).thenReturn(resource);
        when(resource.name()).thenReturn("jdbc");
        when(resource.inDoubt()).thenReturn(List.of());
        when(resource.blocking())
                .thenAnswer(call -> new PostgresDialect().branches(server).blocking(OWNER));
    }

    private static DatabaseInitializer start(boolean createsFence) {
        DatabaseInitializer.Settings settings = new DatabaseInitializer.Settings(
                createsFence,
                Duration.ofSeconds(3),
                Duration.ofSeconds(30),
                Duration.ofMillis(20),
                Duration.ofSeconds(4));
        return new DatabaseInitializer(() -> settings, () -> TestDefaults.clusters(mock()));
    }

    @AfterEach
    void end() {
        start.destroy();
    }

    private long createCount() {
        return sent(CREATE);
    }

    @Test
    void createsAMissingFenceTable() {
        start.completeSchema(database);

        assertThat(createCount()).isOne();
    }

    @Test
    void leavesTheFenceTableToTheApplicationsMigrations() {
        start = start(false);

        start.completeSchema(database);

        assertThat(server.sent()).singleElement().asString().contains("pg_publication");
    }

    @Test
    void missingCreatePrivilegeFailsStartupWithTheRemedy() {
        server.failOn(CREATE, "42501");

        assertThatThrownBy(() -> start.completeSchema(database))
                .isInstanceOf(UnfitDatabaseException.class)
                .hasMessageContaining("cannot create it");
    }

    @Test
    void retriesCreatingTheFenceTableUntilItSucceeds() {
        server.failOn(PRESENT, "08006").once();

        start.completeSchema(database);

        await().atMost(Duration.ofSeconds(30)).until(() -> createCount() == 1);
    }

    @Test
    void recoversPreparedBranchesUntilTheApplicationRuns() {
        start.begin(database, OWNER, () -> {});
        assertThat(start.isRunning()).isFalse();
        await().atMost(Duration.ofSeconds(30)).until(() -> checkCount() > 1);

        start.start();

        assertThat(start.isRunning()).isTrue();
        assertPollingStops("pg_prepared_xacts");
    }

    private void assertPollingStops(String query) {
        // A query that was in flight may still arrive.
        long last = sent(query) + 1;
        await().during(Duration.ofMillis(300)).atMost(Duration.ofSeconds(30)).until(() -> sent(query) <= last);
    }

    @Test
    void failedStartupLeavesNothingRunning() {
        server.failOn(PRESENT, "08006");
        start.completeSchema(database);
        start.begin(database, OWNER, () -> {});
        await().atMost(Duration.ofSeconds(30)).until(() -> checkCount() > 1 && sent(PRESENT) > 1);

        start.destroy();

        assertPollingStops("pg_prepared_xacts");
        assertPollingStops(PRESENT);
    }

    @Test
    void skipsStartupRecoveryForADatabaseFoundAfterStartup() {
        start.start();

        start.begin(database, OWNER, () -> {});

        assertThat(checkCount()).isZero();
    }

    @Test
    void exitDuringStartupCancelsWorkBlockedByABranch() {
        AtomicInteger givenUp = new AtomicInteger();
        start.begin(database, OWNER, givenUp::incrementAndGet);
        await().atMost(Duration.ofSeconds(30)).until(() -> checkCount() > 1);
        start.onShutdown();
        assertThat(givenUp).as("nothing was held").hasValue(0);
        assertPollingStops("pg_prepared_xacts");

        start = start(true);
        server.returnRows("pg_prepared_xacts", "gid,prepared,tables", new Object[] {
            PREPARED.format(), 0L, new String[] {"account"}
        });
        server.sent().clear();
        start.begin(database, OWNER, givenUp::incrementAndGet);
        await().atMost(Duration.ofSeconds(30)).until(() -> checkCount() > 1);
        start.onShutdown();
        start.onShutdown();

        assertThat(givenUp).hasValue(1);
    }

    @Test
    void exitAfterStartupCancelsNoWork() {
        AtomicInteger givenUp = new AtomicInteger();
        server.returnRows("pg_prepared_xacts", "gid,prepared,tables", new Object[] {
            PREPARED.format(), 0L, new String[] {"account"}
        });
        start.begin(database, OWNER, givenUp::incrementAndGet);
        await().atMost(Duration.ofSeconds(30)).until(() -> checkCount() > 1);
        start.start();

        start.onShutdown();

        assertThat(givenUp).hasValue(0);
    }

    private long checkCount() {
        return sent("pg_prepared_xacts");
    }

    private long sent(String fragment) {
        return server.sent().stream().filter(sql -> sql.contains(fragment)).count();
    }
}
