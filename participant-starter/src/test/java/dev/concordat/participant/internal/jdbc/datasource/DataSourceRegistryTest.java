package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.branch.BranchRegistry;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.context.DeferredCallbacks;
import dev.concordat.participant.internal.jdbc.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.BranchSettings;
import dev.concordat.participant.internal.jdbc.ConnectionMetadataCache;
import dev.concordat.participant.internal.jdbc.Databases;
import dev.concordat.participant.internal.jdbc.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.HeldTransactions;
import dev.concordat.participant.internal.jdbc.JdbcResource;
import dev.concordat.participant.internal.jdbc.SlotGate;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Tests how a participating DataSource is registered, depending on the database that it connects to. */
class DataSourceRegistryTest {

    private static final Gid.Owner OWNER = new Gid.Owner("concordat", new ParticipantName("bank"));

    private static final String PROCESS = "select pg_catalog.pg_backend_pid()";

    private final List<String> events = new ArrayList<>();
    private final HeldTransactions held = mock();
    private final SlotGate slots = new SlotGate(new SlotGate.Bounds(0, Duration.ZERO, Duration.ZERO));
    private final Databases databases = new Databases(new ConnectionMetadataCache());
    private final DataSourceRegistry arrivals = new DataSourceRegistry(
            databases,
            (phaseTwo, connections) -> new JdbcResource(phaseTwo, OWNER, mock(), new DeferredCallbacks(), held, slots),
            (database, giveUp) -> events.add("start " + database.source()),
            database -> events.add("complete " + database.source()),
            new DataSourceRegistry.Settings(1, Duration.ofSeconds(1), slots, Duration.ZERO));

    private final ScriptedDatabase orders =
            new ScriptedDatabase("app").leadsTo(1, "app", false).hasSlots(10);

    private void arrive(String name, ScriptedDatabase database) {
        arrivals.arrive(name, database, DataSourceRole.TAKES_PART);
    }

    private List<String> members() {
        return arrivals.members().stream().map(Member::source).toList();
    }

    @Test
    void recoversImmediatelyAndCreatesTheFenceAfterMigrations() {
        arrive("orders", orders);
        assertThat(events).containsExactly("start orders");

        arrivals.examine();

        assertThat(events).containsExactly("start orders", "complete orders");
        assertThat(databases.all()).hasSize(1);
    }

    @Test
    void poolerThatSharesServerSessionsFailsStartup() {
        ScriptedDatabase shared =
                new ScriptedDatabase("app").isPooled().leadsTo(1, "app", false).says(PROCESS, 21);

        assertThatThrownBy(() -> arrive("orders", shared))
                .isInstanceOfSatisfying(UnfitDatabaseException.class, unfit -> assertThat(unfit.findings())
                        .singleElement()
                        .satisfies(finding -> assertThat(finding.remedy()).contains("pool_mode=session")))
                .hasMessageContaining("DataSource 'orders': a pooler");
        assertThat(events).isEmpty();
    }

    @Test
    void poolerFailsStartupOnlyIfItSwitchesSessions() {
        ScriptedDatabase inTurns = new ScriptedDatabase("app").isPooled().leadsTo(1, "app", false);
        inTurns.says(PROCESS, 23)
                .once()
                .says(PROCESS, 22)
                .once()
                .says(PROCESS, 21)
                .once();
        ScriptedDatabase kept = new ScriptedDatabase("app").isPooled().leadsTo(2, "app", false);
        kept.says(PROCESS, 21).once().says(PROCESS, 22).once().says(PROCESS, 21).once();

        assertThatThrownBy(() -> arrive("in turns", inTurns)).isInstanceOf(UnfitDatabaseException.class);
        arrive("kept", kept);

        assertThat(events).containsExactly("start kept");
    }

    @Test
    void skipsThePoolerCheckWithoutAPooler() {
        arrive("orders", orders);

        assertThat(orders.sent()).noneMatch(sql -> sql.contains(PROCESS));
    }

    @Test
    void unresponsivePoolerDoesNotFailStartup() {
        arrive(
                "orders",
                new ScriptedDatabase("app").isPooled().leadsTo(1, "app", false).fails(PROCESS, "08006"));

        assertThat(events).containsExactly("start orders");
    }

    @Test
    void lateDataSourceIsCheckedOnRegistration() {
        arrivals.examine();

        arrive("orders", orders);

        assertThat(events).containsExactly("start orders", "complete orders");
    }

    @Test
    void wrapperOfAKnownDataSourceAddsNothing() {
        arrive("orders", orders);

        arrivals.arrive("again", new DelegatingDataSource(orders), DataSourceRole.TAKES_PART);

        assertThat(members()).containsExactly("orders");
    }

    @Test
    void delegatingOrExcludedDataSourceAddsNoDatabase() {
        arrivals.arrive("passes on", orders, DataSourceRole.ENLISTED_BELOW);
        arrivals.arrive("excluded", orders, DataSourceRole.EXCLUDED);

        assertThat(members()).isEmpty();
    }

    @Test
    void duplicateDataSourceIsDroppedUnlessItsRoleDiffers() {
        arrive("orders", orders);
        arrive("same", new ScriptedDatabase("app").leadsTo(1, "app", false));
        arrive("other role", new ScriptedDatabase("owner").leadsTo(1, "owner", false));
        arrive("other database", new ScriptedDatabase("app").leadsTo(2, "app", false));

        assertThat(members()).containsExactly("orders", "other role", "other database");
        assertThat(databases.all()).hasSize(3);
        assertThat(events).doesNotContain("start same");
    }

    @Test
    void aStandbyIsRecoveredAndCheckedAfterItsPromotion() {
        arrive("orders", orders.leadsTo(1, "app", true));
        arrivals.examine();
        arrivals.watch();
        assertThat(members()).containsExactly("orders");
        assertThat(events).isEmpty();

        orders.leadsTo(1, "app", false);
        arrivals.watch();
        arrivals.watch();

        assertThat(events).containsExactly("start orders", "complete orders");
    }

    @Test
    void standbysDoNotCountWhileAPrimaryParticipates() {
        arrive("replica", new ScriptedDatabase("app").startedAt(5).leadsTo(1, "app", true));
        arrive("reports", new ScriptedDatabase("app").leadsTo(2, "app", true));
        arrive("orders", orders);
        arrivals.examine();

        assertThat(members()).containsExactly("orders");
        assertThat(databases.all()).hasSize(1);
        assertThat(events).containsExactly("start orders", "complete orders");
    }

    @Test
    void serverRestartDoesNotMakeASecondDataSourceAClone() {
        arrive("orders", orders);
        orders.startedAt(5).leadsTo(1, "app", false);

        arrive("same", new ScriptedDatabase("app").startedAt(5).leadsTo(1, "app", false));
        arrive("clone", new ScriptedDatabase("app").startedAt(6).leadsTo(1, "app", false));

        assertThat(members()).containsExactly("orders", "clone");
    }

    @Test
    void unreachableDatabaseIsRegisteredWhenItReturns() {
        orders.fails("pg_database d", "08006");
        arrive("orders", orders);
        arrivals.examine();
        assertThat(events).isEmpty();
        assertThat(members()).containsExactly("orders");

        orders.leadsTo(1, "app", false);
        arrivals.watch();
        arrivals.watch();

        assertThat(events).containsExactly("start orders", "complete orders");
    }

    @Test
    void databaseThatReturnsDuringStartupIsRegisteredThen() {
        orders.fails("pg_database d", "08006");
        arrive("orders", orders);
        orders.leadsTo(1, "app", false);

        arrivals.examine();

        assertThat(events).containsExactly("start orders", "complete orders");
    }

    @Test
    void databaseThatCannotPrepareFailsStartupAndIsNamed() {
        arrive("orders", orders.hasSlots(0));

        assertThatThrownBy(arrivals::examine)
                .isInstanceOf(UnfitDatabaseException.class)
                .hasMessageContaining("'orders'")
                .hasMessageContaining("max_prepared_transactions");
    }

    @Test
    void databaseThatReturnsUnfitDoesNotStopTheService() {
        orders.fails("pg_database d", "08006");
        arrive("orders", orders);
        arrivals.examine();

        orders.leadsTo(1, "app", false).hasSlots(0);
        arrivals.watch();

        assertThat(events).contains("complete orders");
    }

    @Test
    void failedCheckOfOneDatabaseDoesNotSkipTheOthers() {
        ScriptedDatabase stock =
                new ScriptedDatabase("app").leadsTo(2, "app", false).hasSlots(10);
        arrive("orders", orders);
        arrive("stock", stock);
        orders.fails("max_prepared_transactions", "08006");

        assertThatThrownBy(arrivals::watch).isInstanceOf(RuntimeException.class);

        assertThat(arrivals.members().get(1).doctor().last()).isNotNull();
    }

    @Test
    void heldTransactionsEndWithTheApplication() {
        arrive("orders", orders);

        arrivals.destroy();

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
        arrivals.arrive("closed", closed, DataSourceRole.TAKES_PART);
        closed.close();

        try (HikariDataSource next = pool(orders, "app")) {
            arrivals.arrive("next", next, DataSourceRole.TAKES_PART);

            assertThat(members()).containsExactly("next");
            assertThat(events).containsExactly("start closed", "start next");
            arrivals.destroy();
        }
    }

    /** Works in a global transaction, on a connection to the given database. */
    private void work(ScriptedDatabase database) throws SQLException {
        BranchEnlistment enlistment = new BranchEnlistment(
                () -> new BranchSettings(OWNER, Duration.ofSeconds(1), false), () -> databases, DeferredCallbacks::new);
        BranchScope scope = new BranchScope(
                TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]),
                BranchRegistry.ofInitiator(OWNER.participant(), false),
                Duration.ofSeconds(30),
                System::nanoTime);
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
            arrivals.arrive("orders", pool, DataSourceRole.TAKES_PART);
            pool.setCredentials(Credentials.of("next", "secret"));

            assertThatThrownBy(() -> work(new ScriptedDatabase("stranger").leadsTo(1, "stranger", false)))
                    .isInstanceOf(BranchRefusedException.class);

            assertThat(arrivals.members()).singleElement().satisfies(member -> {
                assertThat(member.connections().isFormerLogin()).isFalse();
                assertThat(member.connections().hasAnotherLogin()).isFalse();
            });
            arrivals.destroy();
        }
    }

    @Test
    void changedLoginGetsConnectionsAlongsideTheFormerOnes() throws SQLException {
        try (HikariDataSource pool = pool(orders, "app")) {
            arrivals.arrive("orders", pool, DataSourceRole.TAKES_PART);
            pool.setCredentials(Credentials.of("next", "secret"));
            ScriptedDatabase next = new ScriptedDatabase("next").leadsTo(1, "next", false);
            orders.leadsTo(1, "next", false);

            work(next);

            assertThat(members()).containsExactly("orders", "orders");
            assertThat(arrivals.members())
                    .extracting(member -> member.connections().isFormerLogin())
                    .containsExactly(true, false);
            arrivals.destroy();
        }
    }
}
