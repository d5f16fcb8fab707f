package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.context.DeferredCallbacks;
import dev.concordat.participant.internal.jdbc.ConnectionMetadataCache;
import dev.concordat.participant.internal.jdbc.Databases;
import dev.concordat.participant.internal.jdbc.JdbcResource;
import dev.concordat.participant.internal.jdbc.SlotGate;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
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
class ArrivingLoginsTest {

    private static final Gid.Owner OWNER = new Gid.Owner("concordat", new ParticipantName("bank"));

    private final Logger told = (Logger) LoggerFactory.getLogger(DataSourceRegistry.class);
    private final List<Integer> sizes = new ArrayList<>();
    private final SlotGate slots = new SlotGate(new SlotGate.Bounds(0, Duration.ZERO, Duration.ZERO));
    private final Databases databases = new Databases(new ConnectionMetadataCache());
    private final DataSourceRegistry arrivals = new DataSourceRegistry(
            databases,
            (phaseTwo, connections) -> {
                sizes.add(connections);
                return new JdbcResource(phaseTwo, OWNER, mock(), new DeferredCallbacks(), mock(), slots);
            },
            (database, giveUp) -> {},
            database -> {},
            new DataSourceRegistry.Settings(1, Duration.ofSeconds(1), slots, Duration.ZERO));

    private final ScriptedDatabase server =
            new ScriptedDatabase("app").leadsTo(1, "app", false).hasSlots(10);
    private final HikariDataSource pool = new HikariDataSource();

    ArrivingLoginsTest() {
        pool.setDataSource(server);
        pool.setCredentials(Credentials.of("app", "secret"));
        pool.setMaximumPoolSize(7);
    }

    @BeforeEach
    void tell() {
        told.setLevel(Level.INFO);
    }

    @AfterEach
    void close() {
        told.setLevel(null);
        arrivals.destroy();
        pool.close();
    }

    private static HikariDataSource phaseTwo(Member member) {
        return (HikariDataSource) member.connections().dataSource();
    }

    @Test
    void heldTransactionLimitFollowsTheApplicationsPoolSize() {
        arrivals.arrive("orders", pool, DataSourceRole.TAKES_PART);

        assertThat(sizes).containsExactly(7);
    }

    @Test
    void wrapperOfAKnownPoolNeedsNoFurtherConnections() {
        arrivals.arrive("orders", pool, DataSourceRole.TAKES_PART);

        arrivals.arrive("again", new DelegatingDataSource(pool), DataSourceRole.TAKES_PART);

        assertThat(sizes).hasSize(1);
    }

    @Test
    void registeredDataSourceIsNoLongerAwaited() {
        databases.expect("orders");

        arrivals.arrive("orders", pool, DataSourceRole.TAKES_PART);

        BranchKey unknown = new BranchKey(TransactionId.of(0, new byte[10]), new BranchId("1"));
        assertThat(databases.resource().commit(unknown).result()).isEqualTo(CommitResult.HAZARD);
    }

    @Test
    void unreachableDatabaseIsWarnedAboutOnce(CapturedOutput output) {
        server.fails("pg_database d", "08006");

        arrivals.arrive("orders", pool, DataSourceRole.TAKES_PART);
        arrivals.examine();

        assertThat(output).containsOnlyOnce("A database is unreachable, so");
    }

    @Test
    void phaseTwoConnectionsCloseWithTheApplication() {
        arrivals.arrive("orders", pool, DataSourceRole.TAKES_PART);
        HikariDataSource own = phaseTwo(arrivals.members().get(0));

        arrivals.destroy();

        assertThat(own.isClosed()).isTrue();
        assertThat(pool.isClosed()).isFalse();
    }

    @Test
    void rejectedFormerLoginIsRemovedWithItsConnections() {
        arrivals.arrive("orders", pool, DataSourceRole.TAKES_PART);
        Member former = arrivals.members().get(0);
        pool.setCredentials(Credentials.of("next", "secret"));
        former.connections().loginHasChanged(true);
        server.fails("pg_database d", "28P01");
        phaseTwo(former).getHikariPoolMXBean().softEvictConnections();

        arrivals.watch();

        assertThat(arrivals.members()).isEmpty();
        assertThat(databases.all()).isEmpty();
        assertThat(phaseTwo(former).isClosed()).isTrue();
    }

    @Test
    void logsParticipatingDataSourcesAtStartup(CapturedOutput output) {
        arrivals.arrive("orders", pool, DataSourceRole.TAKES_PART);
        arrivals.arrive("tenant", pool, DataSourceRole.ENLISTED_BELOW);
        arrivals.arrive("tenant", pool, DataSourceRole.EXCLUDED);
        arrivals.arrive("tenant", pool, DataSourceRole.TAKES_PART);

        arrivals.examine();

        assertThat(output).contains("dataSources='orders' participates, 'tenant' is excluded, databases=[orders");
    }

    @Test
    void logsWhenNoDataSourceParticipates(CapturedOutput output) {
        arrivals.examine();

        assertThat(output).contains("dataSources=none, databases=[]");
    }

    @Test
    void unsupportedDatabaseProductIsReported() {
        DataSource other = new DriverManagerDataSource("jdbc:h2:mem:arriving", "sa", "");

        assertThatThrownBy(() -> arrivals.arrive("orders", other, DataSourceRole.TAKES_PART))
                .isInstanceOf(UnfitDatabaseException.class)
                .hasMessageContaining("'orders'")
                .hasMessageContaining("H2");
    }
}
