package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.jdbc.JdbcDefaults;
import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.BranchSettings;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.dialect.DurabilityPolicy;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.WaitReporter;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Tests how a participating DataSource is registered, depending on the database that it connects to. */
class DataSourceRegistryTest {

    private static final Gid.Owner OWNER = new Gid.Owner("concordat", new ParticipantName("bank"));

    private static final String PROCESS = "select pg_catalog.pg_backend_pid()";
    private static final String FSYNC = "current_setting('fsync')";

    private final List<String> events = new ArrayList<>();
    private final HeldTransactions held = mock(HeldTransactions.class, RETURNS_MOCKS);
    private final SlotAllocator slots =
            new SlotAllocator(new SlotAllocator.Limits(0, Duration.ZERO, Duration.ZERO, 50));
    private final Databases databases = new Databases();
    private final DataSourceRegistry dataSources = new DataSourceRegistry(
            databases,
            (phaseTwo, connections) -> new JdbcResource(phaseTwo, OWNER, mock(), JdbcDefaults.callbacks(), held, slots),
            (database, abortStartup) -> events.add("start " + database.source()),
            database -> events.add("complete " + database.source()),
            new DataSourceRegistry.Settings(1, Duration.ofSeconds(1), slots, Duration.ZERO));

    private final ScriptedDatabase orders =
            new ScriptedDatabase("app").withIdentity(1, "app", false).withSlots(10);

    private void register(String name, ScriptedDatabase database) {
        dataSources.register(name, database, DataSourceRole.PARTICIPATING);
    }

    private List<String> members() {
        return dataSources.entries().stream().map(DatabaseEntry::source).toList();
    }

    @Test
    void recoversImmediatelyAndCreatesTheFenceAfterMigrations() {
        register("orders", orders);
        assertThat(events).containsExactly("start orders");

        dataSources.verify();

        assertThat(events).containsExactly("start orders", "complete orders");
        assertThat(databases.all()).hasSize(1);
    }

    @Test
    void poolerThatSharesServerSessionsFailsStartup() {
        ScriptedDatabase shared = new ScriptedDatabase("app")
                .behindPooler()
                .withIdentity(1, "app", false)
                .returnValue(PROCESS, 21);

        assertThatThrownBy(() -> register("orders", shared))
                .isInstanceOfSatisfying(
                        UnfitDatabaseException.class,
                        unfit -> assertThat(unfit.findings())
                                .singleElement()
                                .satisfies(
                                        finding -> assertThat(finding.remedy()).contains("pool_mode=session")))
                .hasMessageContaining("DataSource 'orders': a pooler");
        assertThat(events).isEmpty();
    }

    @Test
    void poolerFailsStartupOnlyIfItSwitchesSessions() {
        ScriptedDatabase inTurns = new ScriptedDatabase("app").behindPooler().withIdentity(1, "app", false);
        inTurns.returnValue(PROCESS, 23)
                .once()
                .returnValue(PROCESS, 22)
                .once()
                .returnValue(PROCESS, 21)
                .once();
        ScriptedDatabase kept = new ScriptedDatabase("app").behindPooler().withIdentity(2, "app", false);
        kept.returnValue(PROCESS, 21)
                .once()
                .returnValue(PROCESS, 22)
                .once()
                .returnValue(PROCESS, 21)
                .once();

        assertThatThrownBy(() -> register("in turns", inTurns)).isInstanceOf(UnfitDatabaseException.class);
        register("kept", kept);

        assertThat(events).containsExactly("start kept");
    }

    @Test
    void skipsThePoolerCheckWithoutAPooler() {
        register("orders", orders);

        assertThat(orders.sent()).noneMatch(sql -> sql.contains(PROCESS));
    }

    @Test
    void unresponsivePoolerDoesNotFailStartup() {
        register(
                "orders",
                new ScriptedDatabase("app")
                        .behindPooler()
                        .withIdentity(1, "app", false)
                        .failOn(PROCESS, "08006"));

        assertThat(events).containsExactly("start orders");
    }

    @Test
    void lateDataSourceIsCheckedOnRegistration() {
        dataSources.verify();

        register("orders", orders);

        assertThat(events).containsExactly("start orders", "complete orders");
    }

    @Test
    void wrapperOfAKnownDataSourceAddsNothing() {
        register("orders", orders);

        dataSources.register("again", new DelegatingDataSource(orders), DataSourceRole.PARTICIPATING);

        assertThat(members()).containsExactly("orders");
    }

    @Test
    void delegatingOrExcludedDataSourceAddsNoDatabase() {
        dataSources.register("passes on", orders, DataSourceRole.ENLISTED_BY_TARGET);
        dataSources.register("excluded", orders, DataSourceRole.EXCLUDED);

        assertThat(members()).isEmpty();
    }

    @Test
    void duplicateDataSourceIsDroppedUnlessItsRoleDiffers() {
        register("orders", orders);
        register("same", new ScriptedDatabase("app").withIdentity(1, "app", false));
        register("other role", new ScriptedDatabase("owner").withIdentity(1, "owner", false));
        register("other database", new ScriptedDatabase("app").withIdentity(2, "app", false));

        assertThat(members()).containsExactly("orders", "other role", "other database");
        assertThat(databases.all()).hasSize(3);
        assertThat(events).doesNotContain("start same");
    }

    @Test
    void aStandbyIsRecoveredAndCheckedAfterItsPromotion() {
        register("orders", orders.withIdentity(1, "app", true));
        dataSources.verify();
        dataSources.checkDatabases();
        assertThat(members()).containsExactly("orders");
        assertThat(events).isEmpty();

        orders.withIdentity(1, "app", false);
        dataSources.checkDatabases();
        dataSources.checkDatabases();

        assertThat(events).containsExactly("start orders", "complete orders");
    }

    @Test
    void standbysDoNotCountWhileAPrimaryParticipates() {
        register("replica", new ScriptedDatabase("app").startedAt(5).withIdentity(1, "app", true));
        register("reports", new ScriptedDatabase("app").withIdentity(2, "app", true));
        register("orders", orders);
        dataSources.verify();

        assertThat(members()).containsExactly("orders");
        assertThat(databases.all()).hasSize(1);
        assertThat(events).containsExactly("start orders", "complete orders");
    }

    @Test
    void serverRestartDoesNotMakeASecondDataSourceAClone() {
        register("orders", orders);
        orders.startedAt(5).withIdentity(1, "app", false);

        register("same", new ScriptedDatabase("app").startedAt(5).withIdentity(1, "app", false));
        register("clone", new ScriptedDatabase("app").startedAt(6).withIdentity(1, "app", false));

        assertThat(members()).containsExactly("orders", "clone");
    }

    @Test
    void unreachableDatabaseIsRegisteredWhenItReturns() {
        orders.failOn("pg_database d", "08006");
        register("orders", orders);
        dataSources.verify();
        assertThat(events).isEmpty();
        assertThat(members()).containsExactly("orders");

        orders.withIdentity(1, "app", false);
        dataSources.checkDatabases();
        dataSources.checkDatabases();

        assertThat(events).containsExactly("start orders", "complete orders");
    }

    @Test
    void databaseThatReturnsAfterStartupRefusesBranchesUntilItsTrialPasses() {
        orders.failOn("pg_database d", "08006");
        register("orders", orders);
        dataSources.verify();
        orders.withIdentity(1, "app", false).failOn("commit prepared", "42501");

        dataSources.checkDatabases();
        assertThat(refusal()).contains("could not commit or roll back");

        orders.returnRows("commit prepared", "value");
        dataSources.checkDatabases();
        assertThat(refusal()).doesNotContain("trial");
    }

    private String refusal() {
        BranchScope scope = mock();
        when(scope.cluster()).thenReturn(OwningCluster.STANDARD);
        when(scope.transaction()).thenReturn(TransactionId.of(0, new byte[10]));
        return String.valueOf(databases.all().get(0).admission().refusal(scope));
    }

    @Test
    void settingsThatCannotBeReadRefuseBranchesUntilTheyCan() {
        register("orders", orders.failOn(FSYNC, "42501"));
        dataSources.verify();
        assertThat(refusal()).contains("could not be checked");

        orders.returnRows(FSYNC, "value");

        assertThat(refusal()).doesNotContain("could not be checked");
    }

    @Test
    void replicationNeedNotBeReadableIfAsynchronousReplicasAreAllowed() {
        dataSources.setDurability(new DurabilityPolicy(false, true, Set.of()));
        register("orders", orders.failOn("pg_stat_replication", "42501"));
        dataSources.verify();

        assertThat(refusal()).doesNotContain("could not be checked");
    }

    @Test
    void theFirstBranchAfterAFailoverChecksTheNewServer() {
        register("orders", orders);
        dataSources.verify();

        orders.startedAt(5).withIdentity(1, "app", false).returnValue(FSYNC, 1);
        databases.all().get(0).refresh();

        assertThat(refusal()).contains("fsync is off");
    }

    @Test
    void aTenantWithUnsafeSettingsStaysAndRefusesBranchesUntilTheyAreCorrected() {
        dataSources.registerRouted("tenants[a]", orders.returnValue(FSYNC, 1), events::add);
        dataSources.verify();

        assertThat(dataSources.admission().resourceRefusal()).isNull();
        assertRefusesUntilFsyncIsOn();
    }

    @Test
    void aDataSourceWithUnsafeSettingsCanBeCreatedInARunningService() {
        dataSources.verify();
        dataSources.checkDatabases();

        register("orders", orders.returnValue(FSYNC, 1));

        assertThat(dataSources.admission().resourceRefusal()).contains("fsync is off");
        assertRefusesUntilFsyncIsOn();
    }

    private void assertRefusesUntilFsyncIsOn() {
        assertThat(members()).hasSize(1);
        assertThat(refusal()).contains("fsync is off");

        orders.returnRows(FSYNC, "value");
        dataSources.checkDatabases();

        assertThat(refusal()).doesNotContain("fsync");
        assertThat(dataSources.admission().resourceRefusal()).isNull();
    }

    @Test
    void databaseThatReturnsDuringStartupIsRegisteredThen() {
        orders.failOn("pg_database d", "08006");
        register("orders", orders);
        orders.withIdentity(1, "app", false);

        dataSources.verify();

        assertThat(events).containsExactly("start orders", "complete orders");
    }

    @Test
    void databaseThatCannotPrepareFailsStartupAndIsNamed() {
        register("orders", orders.withSlots(0));

        assertThatThrownBy(dataSources::verify)
                .isInstanceOf(UnfitDatabaseException.class)
                .hasMessageContaining("'orders'")
                .hasMessageContaining("max_prepared_transactions");
    }

    @Test
    void databaseThatReturnsUnfitDoesNotStopTheService() {
        orders.failOn("pg_database d", "08006");
        register("orders", orders);
        dataSources.verify();

        orders.withIdentity(1, "app", false).withSlots(0);
        dataSources.checkDatabases();

        assertThat(events).contains("complete orders");
    }

    @Test
    void failedCheckOfOneDatabaseDoesNotSkipTheOthers() {
        ScriptedDatabase stock =
                new ScriptedDatabase("app").withIdentity(2, "app", false).withSlots(10);
        register("orders", orders);
        register("stock", stock);
        orders.failOn("max_prepared_transactions", "08006");

        assertThatThrownBy(dataSources::checkDatabases).isInstanceOf(RuntimeException.class);

        assertThat(dataSources.entries().get(1).checker().lastStatus()).isNotNull();
    }

    @Test
    void heldTransactionsEndWithTheApplication() {
        register("orders", orders);

        dataSources.destroy();

        verify(held).close();
    }

    private static HikariDataSource pool(ScriptedDatabase database, String login) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(database);
        pool.setCredentials(Credentials.of(login, "secret"));
        return pool;
    }

    /** A refreshed scope closes its pool and creates a new one. */
    @Test
    void poolThatReplacesAClosedOneIsKept() {
        HikariDataSource closed = pool(orders, "app");
        dataSources.register("closed", closed, DataSourceRole.PARTICIPATING);
        closed.close();

        try (HikariDataSource next = pool(orders, "app")) {
            dataSources.register("next", next, DataSourceRole.PARTICIPATING);

            assertThat(members()).containsExactly("next");
            assertThat(events).containsExactly("start closed", "start next");
            dataSources.destroy();
        }
    }

    /** Works on a connection to the given database, with early prepare because the held transactions are a mock. */
    private void work(ScriptedDatabase database) throws SQLException {
        BranchEnlistment enlistment = new BranchEnlistment(
                () -> new BranchSettings(OWNER, Duration.ofSeconds(1), WaitReporter.NONE),
                () -> databases,
                JdbcDefaults::callbacks,
                JdbcDefaults::allowedWrites,
                IndependentPackages.DEFAULTS);
        BranchScope scope = TestDefaults.scope(
                TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]),
                BranchRegistry.ofInitiator(OWNER.participant(), false),
                Duration.ofSeconds(30),
                System::nanoTime,
                TestRules.EARLY_PREPARE);
        BranchScope.Binding binding = scope.bind();
        try (Connection connection = new EnlistingDataSource(database, enlistment).getConnection()) {
            connection.setAutoCommit(false);
            connection.createStatement().execute("select 1");
            connection.rollback();
        } finally {
            binding.close();
        }
    }

    /** For example weekly logins that all switch to the same role. */
    @Test
    void loginWithTheSameRoleNeedsNoFurtherConnections() throws SQLException {
        try (HikariDataSource pool = pool(orders, "app")) {
            dataSources.register("orders", pool, DataSourceRole.PARTICIPATING);
            pool.setCredentials(Credentials.of("next", "secret"));

            assertThatThrownBy(() -> work(new ScriptedDatabase("stranger").withIdentity(1, "stranger", false)))
                    .isInstanceOf(BranchRefusedException.class);

            assertThat(dataSources.entries()).singleElement().satisfies(entry -> {
                assertThat(entry.connections().isFormerLogin()).isFalse();
                assertThat(entry.connections().hasLoginChanged()).isFalse();
            });
            dataSources.destroy();
        }
    }

    @Test
    void changedLoginGetsConnectionsAlongsideTheFormerOnes() throws SQLException {
        try (HikariDataSource pool = pool(orders, "app")) {
            dataSources.register("orders", pool, DataSourceRole.PARTICIPATING);
            pool.setCredentials(Credentials.of("next", "secret"));
            ScriptedDatabase next = new ScriptedDatabase("next").withIdentity(1, "next", false);
            orders.withIdentity(1, "next", false);

            work(next);

            assertThat(members()).containsExactly("orders", "orders");
            assertThat(dataSources.entries())
                    .extracting(entry -> entry.connections().isFormerLogin())
                    .containsExactly(true, false);
            dataSources.destroy();
        }
    }
}
