package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcDefaults;
import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests which connections phase two uses while the application's connections change, and the related log messages. */
@ExtendWith(OutputCaptureExtension.class)
class CredentialRotationTest {

    private static final Gid.Owner OWNER = new Gid.Owner("concordat", new ParticipantName("bank"));

    private final Logger logger = (Logger) LoggerFactory.getLogger(DataSourceRegistry.class);
    private final List<Integer> sizes = new ArrayList<>();
    private final SlotAllocator slots =
            new SlotAllocator(new SlotAllocator.Limits(0, Duration.ZERO, Duration.ZERO, 50));
    private final Databases databases = new Databases();
    private final DataSourceRegistry dataSources = new DataSourceRegistry(
            databases,
            (phaseTwo, connections) -> {
                sizes.add(connections);
                return new JdbcResource(
                        phaseTwo,
                        OWNER,
                        mock(),
                        JdbcDefaults.callbacks(),
                        mock(HeldTransactions.class, RETURNS_MOCKS),
                        slots);
            },
            (database, abortStartup) -> {},
            database -> {},
            new DataSourceRegistry.Settings(1, Duration.ofSeconds(1), slots, Duration.ZERO));

    private final ScriptedDatabase server =
            new ScriptedDatabase("app").withIdentity(1, "app", false).withSlots(10);
    private final HikariDataSource pool = new HikariDataSource();

    CredentialRotationTest() {
        pool.setDataSource(server);
        pool.setCredentials(Credentials.of("app", "secret"));
        pool.setMaximumPoolSize(7);
    }

    @BeforeEach
    void enableLogging() {
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void close() {
        logger.setLevel(null);
        dataSources.destroy();
        pool.close();
    }

    private static HikariDataSource phaseTwo(DatabaseEntry entry) {
        return (HikariDataSource) entry.connections().dataSource();
    }

    @Test
    void heldTransactionLimitFollowsTheApplicationsPoolSize() {
        dataSources.register("orders", pool, DataSourceRole.PARTICIPATING);

        assertThat(sizes).containsExactly(7);
    }

    @Test
    void wrapperOfAKnownPoolNeedsNoFurtherConnections() {
        dataSources.register("orders", pool, DataSourceRole.PARTICIPATING);

        dataSources.register("again", new DelegatingDataSource(pool), DataSourceRole.PARTICIPATING);

        assertThat(sizes).hasSize(1);
    }

    @Test
    void registeredDataSourceIsNoLongerAwaited() {
        databases.expect("orders");

        dataSources.register("orders", pool, DataSourceRole.PARTICIPATING);

        BranchKey unknown = new BranchKey(TransactionId.of(0, new byte[10]), new BranchId("1"));
        assertThat(databases.resource().commit(unknown).result()).isEqualTo(CommitResult.HAZARD);
    }

    @Test
    void unreachableDatabaseIsWarnedAboutOnce(CapturedOutput output) {
        server.failOn("pg_database d", "08006");

        dataSources.register("orders", pool, DataSourceRole.PARTICIPATING);
        dataSources.verify();

        assertThat(output).containsOnlyOnce("A database is unreachable, so");
    }

    @Test
    void phaseTwoConnectionsCloseWithTheApplication() {
        dataSources.register("orders", pool, DataSourceRole.PARTICIPATING);
        HikariDataSource own = phaseTwo(dataSources.entries().get(0));

        dataSources.destroy();

        assertThat(own.isClosed()).isTrue();
        assertThat(pool.isClosed()).isFalse();
    }

    @Test
    void rejectedFormerLoginIsRemovedWithItsConnections() {
        dataSources.register("orders", pool, DataSourceRole.PARTICIPATING);
        DatabaseEntry former = dataSources.entries().get(0);
        pool.setCredentials(Credentials.of("next", "secret"));
        former.connections().onLoginChanged(true);
        server.failOn("pg_database d", "28P01");
        phaseTwo(former).getHikariPoolMXBean().softEvictConnections();

        dataSources.checkDatabases();

        assertThat(dataSources.entries()).isEmpty();
        assertThat(databases.all()).isEmpty();
        assertThat(phaseTwo(former).isClosed()).isTrue();
    }

    @Test
    void logsParticipatingDataSourcesAtStartup(CapturedOutput output) {
        dataSources.register("orders", pool, DataSourceRole.PARTICIPATING);
        dataSources.register("tenant", pool, DataSourceRole.ENLISTED_BY_TARGET);
        dataSources.register("tenant", pool, DataSourceRole.EXCLUDED);
        dataSources.register("tenant", pool, DataSourceRole.PARTICIPATING);

        dataSources.verify();

        assertThat(output).contains("dataSources='orders' participates, 'tenant' is excluded, databases=[orders");
    }

    @Test
    void logsWhenNoDataSourceParticipates(CapturedOutput output) {
        dataSources.verify();

        assertThat(output).contains("dataSources=none, databases=[]");
    }

    @Test
    void unsupportedDatabaseProductIsReported() {
        DataSource other = new DriverManagerDataSource("jdbc:h2:mem:arriving", "sa", "");

        assertThatThrownBy(() -> dataSources.register("orders", other, DataSourceRole.PARTICIPATING))
                .isInstanceOf(UnfitDatabaseException.class)
                .hasMessageContaining("'orders'")
                .hasMessageContaining("H2");
    }
}
